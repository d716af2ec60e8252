import type { NodeClock } from "../../clock/node-clock.ts";
import { watchReads } from "./wall-clocks.ts";
import { defineFault } from "../define-fault.ts";

const freezes = new WeakMap<NodeClock, number>();

export const freeze = defineFault({
  kind: "freeze",
  live: true,
  family: "clocks",
  about: "Stops wall clocks; monotonic clocks and timers continue.",
  touches: "A reading of a stopped wall clock.",
  examples: ["{ kind: freeze, node: n3, at: 5s, for: 10s }"],
  start: ({ cluster, nodes, touch }) =>
    nodes.map((id) => {
      const { clock } = cluster.node(id);
      freezes.set(clock, (freezes.get(clock) ?? 0) + 1);
      clock.freeze(cluster.kernel.now);
      const endWatch = watchReads(clock, touch);
      return () => {
        endWatch();
        const left = (freezes.get(clock) ?? 0) - 1;
        freezes.set(clock, left);
        if (left === 0) clock.unfreeze(cluster.kernel.now);
      };
    }),
  begins: ({ who }) => `The wall clock of ${who} stands still.`,
  ends: ({ who }) => `The wall clock of ${who} runs again.`,
  draws: { breaksPromises: true },
});
