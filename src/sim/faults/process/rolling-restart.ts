import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { microsOf } from "../drawing.ts";
import { nodesOf, startRange } from "../fault.ts";
import { checkGrace, graceSchema, HOW, outagesOf, takeDown } from "./outage.ts";
import { isRole } from "../targets.ts";
import { durationSchema } from "../units.ts";
import { isUpgrade, upgrade, upgradeFields, withoutFolder } from "./upgrade.ts";

export const rollingRestart = defineFault({
  kind: "rolling-restart",
  live: true,
  family: "processes",
  about:
    "Takes nodes down and starts them again, one after the other. With `run`, `command`, `image` or `env` it is a rolling upgrade. It ends when the last one is started. The extra replica of a `surge` is not started again.",
  touches: "A node that was taken down.",
  examples: ["{ kind: rolling-restart, nodes: [all], down: 1s, gap: 3s, at: 10s }"],
  fields: {
    how: z.enum(["crash", "kill", "stop"]).default("crash").describe(`${HOW}.`),
    grace: graceSchema,
    down: durationSchema({ min: 1 }).describe("Down time of each node, from the end of its process."),
    gap: durationSchema().describe("Time between a restart and the next stop."),
    readyWithin: durationSchema({ min: 1 })
      .optional()
      .describe("Waits up to this long for each restarted node to be `ready`, before `gap` begins. Default: no wait."),
    ...upgradeFields,
  },
  check: checkGrace,
  toRecord: withoutFolder,
  endsItself: true,
  outages: (spec) => {
    if (spec.how === "stop" || spec.readyWithin !== undefined) return [];
    const [earliest, latest] = startRange(spec);
    const targets = nodesOf(spec);
    // A role may mean several nodes, so the times of later ones are uncertain.
    const known = targets.findIndex(isRole);
    return targets.slice(0, known < 0 ? targets.length : known).flatMap((node, i) => {
      const offset = i * (spec.down + spec.gap);
      return outagesOf({ ...spec, nodes: [node] }, "down", {
        from: latest + offset,
        to: earliest + offset + spec.down,
      });
    });
  },
  start: ({ cluster, nodes, spec, touch, after, finish }) => {
    let startAgain: (() => void) | undefined;
    const next = (index: number): void => {
      const id = nodes[index];
      if (id === undefined) {
        finish();
        return;
      }
      const goOn = (): void => (index + 1 >= nodes.length ? finish() : after(spec.gap, () => next(index + 1)));
      const { deployer } = cluster;
      if (deployer?.isExtra(id) === true) {
        deployer.route(id, false);
        cluster.node(id).standing = "spare";
        if (takeDown(cluster, id, spec, () => after(0, goOn)) !== undefined) touch();
        return;
      }
      upgrade(cluster, id, spec);
      startAgain = takeDown(cluster, id, spec, () => {
        after(spec.down, () => {
          startAgain?.();
          startAgain = undefined;
          if (spec.readyWithin === undefined || deployer === undefined) goOn();
          else deployer.awaitReady(id, spec.readyWithin, () => after(0, goOn));
        });
      });
      if (startAgain !== undefined) touch();
    };
    if (nodes.length === 0) after(0, finish);
    else next(0);
    return () => startAgain?.();
  },
  begins: ({ does, spec }) => {
    const verb = isUpgrade(spec) ? "upgraded" : "restarted";
    return `${does(`is ${verb}`, `are ${verb} in turn`)}.`;
  },
  ends: ({ does, spec }) => `${does("has", "have")} been ${isUpgrade(spec) ? "upgraded" : "restarted"}.`,
  draws: {
    effect: ({ fc, ms }) =>
      fc.record({
        nodes: fc.constant(["all"]),
        how: fc.constantFrom("crash", "kill"),
        down: ms(50, 1_500),
        gap: ms(50, 1_500),
      }),
    lasts: ({ down, gap }, nodes) => nodes * (microsOf(down) + microsOf(gap)),
    breaksPromises: true,
  },
});
