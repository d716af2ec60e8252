import { z } from "zod";
import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { orderNodes, orderOnce } from "../../../../sim/faults/service/services.ts";

export const redisDemote = defineFault({
  kind: "redis-demote",
  live: true,
  family: "services",
  about:
    "Turns a running Redis server into a replica. Writes fail with `READONLY`. Blocked clients get `UNBLOCKED`, and only their connections end. No data is lost.",
  touches: "A rejected write or an unblocked client. With `connections: open`, a connection that was open.",
  examples: ["{ kind: redis-demote, at: 10s, for: 5s }", "{ kind: redis-demote, connections: open, at: 20s }"],
  on: { program: "redis" },
  fields: {
    connections: z
      .enum(["all", "open"])
      .default("all")
      .describe(
        "With open, it is the failover of a managed service, which moves its host name: existing connections stay on a replica for good, and new ones reach a primary. The fault then ends at once.",
      ),
  },
  start: (context) =>
    context.spec.connections === "open"
      ? orderOnce(context, { order: { type: "redis.role", demotes: "open" }, point: "redis.demoted" })
      : orderNodes(context, {
          order: { type: "redis.role", demotes: "all" },
          normal: { type: "redis.role", demotes: "none" },
          point: "redis.reject",
          isTouch: ({ fields }) => fields["code"] === "READONLY" || fields["code"] === "UNBLOCKED",
        }),
  begins: ({ does, spec }) =>
    spec["connections"] === "open"
      ? `${does("fails", "fail")} over, and open connections become read-only.`
      : `${does("becomes", "become")} read-only.`,
  ends: ({ does, spec }) => (spec["connections"] === "open" ? "" : `${does("accepts", "accept")} writes again.`),
  draws: { onlyNamed: "a client must be written to handle READONLY" },
});
