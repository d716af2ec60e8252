import { defineFault } from "../../../../sim/faults/define-fault.ts";
import { takeNodesDown } from "../../../../sim/faults/process/outage.ts";

export const redisDown = defineFault({
  kind: "redis-down",
  live: true,
  family: "services",
  about:
    "Kills a Redis server, and starts it again when the fault ends. Without [persistence](../guides/databases.md), all keys, locks and fencing tokens are lost.",
  touches: "A process that was running or paused.",
  examples: ["{ kind: redis-down, at: 10s, for: 5s }"],
  on: { program: "redis" },
  outages: "down",
  start: (fault) => takeNodesDown(fault, "kill"),
  disturbs: "nobody",
  begins: ({ does }) => `${does("goes", "go")} down, and every key that is not on disk is lost.`,
  ends: ({ does }) => `${does("starts", "start")} again.`,
  draws: { breaksPromises: true },
});
