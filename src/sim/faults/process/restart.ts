import { z } from "zod";
import { defineFault } from "../define-fault.ts";
import { microsOf } from "../drawing.ts";
import { endAll, startRange } from "../fault.ts";
import { moveAddress } from "./new-address.ts";
import { checkGrace, graceSchema, HOW, outagesOf, takeDown } from "./outage.ts";
import { durationSchema } from "../units.ts";
import { isUpgrade, upgrade, upgradeFields, withoutFolder } from "./upgrade.ts";

export const restart = defineFault({
  kind: "restart",
  live: true,
  family: "processes",
  about:
    "Takes nodes down and starts them again after a time, or starts nodes that are down. With `run`, `command`, `image` or `env` they return as another version. A program that had exited with code 0 runs again too, unless other nodes wait for it with `after`.",
  touches: "A node that was taken down, or with `how: start` one that was started.",
  examples: [
    "{ kind: restart, node: any-follower, how: kill, down: 500ms, at: 10s }",
    "{ kind: crash, node: n2, at: 20s }",
    "{ kind: restart, node: n2, how: start, at: 25s }",
  ],
  fields: {
    how: z
      .enum(["crash", "kill", "stop", "start"])
      .default("crash")
      .describe(`${HOW}; start only starts nodes that an earlier fault left down.`),
    down: durationSchema({ min: 1 })
      .optional()
      .describe("Time for which the nodes stay down, counted from the end of the last process. Not with `how: start`."),
    grace: graceSchema,
    newAddress: z
      .boolean()
      .optional()
      .describe(
        "The nodes return with another IP address, as pods do. Their names follow, and nobody answers at the old address, not even on connections that were open.",
      ),
    ...upgradeFields,
  },
  toRecord: withoutFolder,
  check: (spec, context) => {
    checkGrace(spec, context);
    if ((spec.how === "start") === (spec.down === undefined)) return;
    const message = spec.how === "start" ? "no key down with how: start" : "the key down, such as 500ms";
    context.addIssue({ code: "custom", message, path: spec.how === "start" ? ["down"] : [] });
  },
  endsItself: true,
  outages: (spec) => {
    const [earliest, latest] = startRange(spec);
    if (spec.down === undefined || spec.how === "stop") return [];
    return outagesOf(spec, "down", { from: latest, to: earliest + spec.down });
  },
  startsNodes: ({ how }) => how === "start",
  start: (fault) => {
    const { cluster, nodes, spec, touch, after, finish, linger } = fault;
    const { how, grace, down = 0 } = spec;
    // One more than the nodes, so that the down time also starts without any.
    let pending = nodes.length + 1;
    const release = linger();
    const onDown = (): void => {
      if (--pending > 0) return;
      release();
      after(down, finish);
    };
    const starts = nodes.flatMap((id) => {
      upgrade(cluster, id, spec);
      if (how === "start") {
        if (cluster.restart(id)) touch();
        onDown();
        return [];
      }
      const startAgain = takeDown(cluster, id, { how, grace, reruns: true }, onDown);
      if (startAgain !== undefined) touch();
      return startAgain ?? [];
    });
    onDown();
    return spec.newAddress === true
      ? [() => nodes.forEach((id) => moveAddress(fault, id)), endAll(starts)]
      : endAll(starts);
  },
  begins: ({ does, spec }) => `${does("is", "are")} ${isUpgrade(spec) ? "upgraded" : "restarted"}.`,
  ends: () => "",
  draws: {
    fields: ({ fc, ms }) => ({ how: fc.constantFrom("crash", "kill"), down: ms(50, 5_000) }),
    lasts: ({ down }) => microsOf(down),
    breaksPromises: true,
  },
});
