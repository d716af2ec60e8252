import { defineFault } from "../../../sim/faults/define-fault.ts";
import { takeNodesDown } from "../../../sim/faults/outage.ts";

export const redisDown = defineFault({
  kind: "redis-down",
  family: "services",
  about:
    "Ends a Redis server without persistence, so all locks and fencing tokens are lost. Its end starts an empty server. For a server that keeps its data, use `redis-failover` with `lose: 0s`.",
  touches: "A process that was running or paused.",
  examples: ["{ kind: redis-down, at: 10s, for: 5s }"],
  on: { program: "redis" },
  outages: "down",
  start: (fault) => takeNodesDown(fault, "kill"),
  disturbs: "nobody",
  begins: ({ does }) => `${does("goes", "go")} down, and every lock is forgotten.`,
  ends: ({ does }) => `${does("starts", "start")} again, empty.`,
  draws: { breaksPromises: true },
});
