import { defineFault } from "../../../../sim/faults/define-fault.ts";

export const redisFlush = defineFault({
  kind: "redis-flush",
  family: "services",
  about:
    "Deletes all keys of a Redis server, as `FLUSHALL` does when somebody clears a cache. The process, its run id and its connections stay.",
  touches: "A process that was running or paused.",
  examples: ["{ kind: redis-flush, at: 10s }"],
  on: { program: "redis" },
  endsItself: true,
  start: ({ cluster, nodes, touch, after, finish }) => {
    for (const id of nodes) if (cluster.node(id).control({ type: "redis.flush" })) touch();
    // After the event in which the server takes the command.
    after(0, finish);
    return undefined;
  },
  begins: ({ who }) => `Somebody flushes ${who}, and all its keys are lost.`,
  ends: () => "",
  draws: { breaksPromises: true, onlyNamed: "it loses data even with persistence" },
  actions: [{ name: "flush", family: "errors", losesLocks: true }],
});
