import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { durationSchema } from "../../../../sim/faults/units.ts";

/** Maximum age of writes that a server can lose, µs. */
const LOSE_MAX = 60_000_000;

export const redisFailover = defineFault({
  kind: "redis-failover",
  live: true,
  family: "services",
  about:
    "Takes a Redis server down, so that connections end and new ones are refused. When the fault ends, a replica takes over under the same name, with another run id and without the last writes.",
  touches: "A process that was running or paused.",
  examples: ["{ kind: redis-failover, lose: 1s, at: 10s, for: 3s }"],
  on: { program: "redis" },
  fields: {
    lose: durationSchema()
      .default(1_000_000)
      .describe(
        "Writes from this long before the fault are lost. In whole milliseconds on the server's clock; at most 1m.",
      ),
  },
  check: ({ lose }, context) => {
    if (lose > LOSE_MAX) context.addIssue({ code: "custom", message: "a duration up to 1m", path: ["lose"] });
  },
  start: ({ cluster, nodes, spec, touch }) =>
    nodes.flatMap((id) => {
      const server = cluster.node(id);
      if (!server.control({ type: "redis.failover", loseMs: Math.ceil(spec.lose / 1_000) })) return [];
      touch();
      // A server that was restarted meanwhile already serves, so the command changes nothing.
      return [() => server.control({ type: "redis.serve" })];
    }),
  begins: ({ does, field }) =>
    `${does("goes", "go")} down${field("lose") === "0s" ? "" : ", and the last writes are lost"}.`,
  ends: ({ who }) => `A replica takes the place of ${who}.`,
  draws: { fields: ({ ms }) => ({ lose: ms(0, 5_000) }), breaksPromises: true },
  // A service need not survive the loss of writes, unless its scenario says so.
  actions: [{ name: "fail over", family: "errors", fields: ({ down }) => ({ lose: "0s", for: down }) }],
});
