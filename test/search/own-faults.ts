import { at, defineFault, defineScenario, durationSchema, kill } from "../../src/index.ts";

/** A kind that the package does not have: a runtime that stops for its garbage collector again and again. */
export const gcPauses = defineFault({
  kind: "gc-pauses",
  family: "processes",
  about: "Pauses processes again and again, as a garbage collector does. Its end lets them run.",
  touches: "A process that was paused.",
  examples: ["{ kind: gc-pauses, node: leader, every: 1s, pause: 150ms, at: 5s, for: 10s }"],
  fields: {
    every: durationSchema({ min: 1 }).describe("Time from one pause to the next."),
    pause: durationSchema({ min: 1 }).describe("Length of each pause."),
  },
  start: ({ cluster, nodes, spec, touch, after }) => {
    const run = (): void => {
      for (const id of nodes) cluster.resume(id);
    };
    const collect = (): void => {
      for (const id of nodes) if (cluster.pause(id)) touch();
      after(spec.pause, run);
      after(spec.every, collect);
    };
    collect();
    return run;
  },
  begins: ({ does, field }) => `${does("stops", "stop")} every ${field("every")} to collect garbage.`,
  ends: ({ does }) => `${does("collects", "collect")} no more garbage.`,
  draws: { fields: ({ ms }) => ({ every: ms(500, 3_000), pause: ms(50, 400) }) },
});

export const collecting = defineScenario({
  name: "collecting",
  nodes: [{ program: "ha-node", count: 3 }],
  workload: [{ kind: "kv", clients: 2 }],
  faults: [
    at("5s", gcPauses({ node: "n2", every: "1s", pause: "200ms", for: "4s" })),
    at("12s", kill({ node: "n3", for: "1s" })),
  ],
  duration: "20s",
});
