import { z } from "zod";
import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { servicesOf, watchPoints } from "../../../../sim/faults/service/services.ts";
import { targetSchema } from "../../../../sim/faults/targets.ts";
import { listWords } from "../../../../text/words.ts";

export const redisOldPrimary = defineFault({
  kind: "redis-old-primary",
  family: "services",
  about:
    "Sends a client back to the primary that the last failover replaced, as a stale DNS answer or a proxy does. That server still has its data of then, and accepts writes. The client's connections end when the fault starts and ends. If there was no failover yet, the fault begins with one.",
  touches: "A connection to the old primary.",
  examples: [
    "{ kind: redis-old-primary, client: n1, at: 10s, for: 5s }",
    "{ kind: redis-old-primary, client: n1, restarted: true, at: 10s, for: 5s }",
  ],
  on: { program: "redis" },
  fields: {
    client: targetSchema.describe("The nodes that reach the old primary."),
    restarted: z
      .boolean()
      .optional()
      .describe(
        "The old primary has restarted, as after a crash, so it has a new run id and looks like a new server. It becomes a replica when the fault ends.",
      ),
  },
  groups: (spec) => [servicesOf(spec, "redis"), [spec.client]],
  start: ({ spec, cluster, nodes, groups: [, clients = []], touch }) =>
    nodes.flatMap((id) => {
      const server = cluster.node(id);
      const unwatch = watchPoints(cluster, "redis.stray", ({ node, fields }) => {
        if (node === id && clients.some((client) => client === fields["by"])) touch();
      });
      const restart = spec.restarted === true ? { restarts: true } : {};
      if (!server.control({ type: "redis.divert", clients: [...clients], ...restart })) return [unwatch];
      return [unwatch, () => server.control({ type: "redis.restore", clients: [...clients] })];
    }),
  begins: ({ spec, groups: [servers = [], clients = []] }) =>
    `The address of ${listWords(servers)} leads ${listWords(clients)} to an old primary, which ${spec.restarted === true ? "has restarted" : "runs"} beside its successor.`,
  ends: ({ groups: [servers = [], clients = []] }) =>
    `The address of ${listWords(servers)} leads ${listWords(clients)} to the current primary.`,
  draws: {
    fields: ({ fc }) => ({ client: fc.constant("random(1)") }),
    breaksPromises: true,
    onlyNamed: "it loses acknowledged writes",
  },
  actions: [
    {
      name: "return to an old primary",
      family: "errors",
      losesLocks: true,
      fields: ({ length }) => ({ client: "caller", for: length }),
    },
  ],
});
