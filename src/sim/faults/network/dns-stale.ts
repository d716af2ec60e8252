import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { nodesOf } from "../fault.ts";
import { targetSchema } from "../targets.ts";
import { list } from "../words.ts";

export const dnsStale = defineFault({
  kind: "dns-stale",
  family: "network",
  harm: "misleads",
  about:
    "Makes the nodes resolve a name to no node, or to another one, which receives their new messages to that name. Connected sockets keep their address.",
  touches: "A message sent by the name, or a look-up of it.",
  examples: [
    "{ kind: dns-stale, nodes: [any-follower, any-follower], name: leader, at: 10s, for: 20s }",
    "{ kind: dns-stale, node: n2, name: n1, to: n3, at: 10s, for: 20s }",
  ],
  fields: {
    name: targetSchema.describe("The node whose name is not resolved as it should be."),
    to: targetSchema.optional().describe("The node that the name leads to; without it, the name cannot be resolved."),
    taken: z
      .boolean()
      .default(false)
      .describe(
        "Lets the wrong node accept messages that were meant for the name. By default it rejects them, as Faultline's TcpTransport does.",
      ),
  },
  check: (spec, context) => {
    if (!spec.taken || spec.to !== undefined) return;
    context.addIssue({ code: "custom", message: "to, the node that accepts the messages", path: ["taken"] });
  },
  groups: (spec) => [nodesOf(spec), [spec.name], ...(spec.to === undefined ? [] : [[spec.to]])],
  problems: (spec) =>
    spec.to === spec.name
      ? [
          {
            path: ["to"],
            message: `The name "${spec.name}" already resolves to this node.`,
            expected: "another node, or none",
          },
        ]
      : [],
  start: ({ id: fault, cluster, groups, spec, touch }) => {
    const [senders = [], names = [], [node] = []] = groups;
    const effect = { fault, touch, resolvesTo: { node, isTaken: spec.taken } };
    return senders.flatMap((from) => names.map((name) => cluster.network.addEffect(from, name, effect)));
  },
  disturbs: "its-nodes",
  begins: ({ groups }) => {
    const [senders = [], names = [], [to] = []] = groups;
    const name = `the name ${list(names)}`;
    if (to === undefined) return `${list(senders)} can no longer resolve ${name}.`;
    return `${list(senders)} ${senders.length === 1 ? "resolves" : "resolve"} ${name} to ${to}.`;
  },
  ends: ({ groups }) => `The name ${list(groups[1] ?? [])} is resolved as before.`,
  draws: {
    effect: ({ fc, twoNodes }) =>
      fc.oneof(
        twoNodes.map(([node, name]) => ({ node, name })),
        twoNodes.map(([to, name]) => ({ nodes: ["rest"], name, to })),
        fc.constant({ nodes: ["all"], name: "leader" }),
      ),
  },
});
