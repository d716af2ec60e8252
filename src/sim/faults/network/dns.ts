import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";
import type { FaultNarration } from "../words.ts";

const name = z.string().min(1).optional().describe("The host name that it affects; default all but localhost.");
const TOUCHES = "A look-up through node:dns, which connections to a host name make too.";
const ONLY_NAMED = "only programs that use the network API of Node.js look names up";

function formatLookUps({ spec, who, field }: FaultNarration): string {
  return `Look-ups${spec["name"] === undefined ? "" : ` of ${field("name")}`} by ${who}`;
}

export const dnsSlow = defineFault({
  kind: "dns-slow",
  family: "network",
  harm: "delays",
  about: "Delays the answers to the nodes' new DNS look-ups. Open connections are not affected.",
  touches: TOUCHES,
  examples: ["{ kind: dns-slow, node: n1, by: 5s, at: 10s, for: 20s }"],
  fields: { by: durationSchema({ min: 1_000 }).describe("Delay of each look-up."), name },
  start: ({ cluster, nodes, spec, touch }) =>
    cluster.network.resolvers.add({
      nodes,
      name: spec.name?.toLowerCase(),
      delayMs: Math.round(spec.by / 1_000),
      touch,
    }),
  disturbs: "its-nodes",
  begins: (fault) => `${formatLookUps(fault)} take ${fault.field("by")}.`,
  ends: (fault) => `${formatLookUps(fault)} are fast again.`,
  draws: { fields: ({ ms }) => ({ by: ms(100, 10_000) }), onlyNamed: ONLY_NAMED },
});

export const dnsFails = defineFault({
  kind: "dns-fails",
  family: "network",
  about:
    "Makes the nodes' DNS look-ups fail with EAI_AGAIN, or with ESERVFAIL for dns.resolve. Open connections are not affected.",
  touches: TOUCHES,
  examples: ["{ kind: dns-fails, node: n1, name: n2, at: 10s, for: 20s }"],
  fields: { name },
  start: ({ cluster, nodes, spec, touch }) =>
    cluster.network.resolvers.add({ nodes, name: spec.name?.toLowerCase(), fails: true, touch }),
  disturbs: "its-nodes",
  begins: (fault) => `${formatLookUps(fault)} fail.`,
  ends: (fault) => `${formatLookUps(fault)} succeed again.`,
  draws: { onlyNamed: ONLY_NAMED },
});
