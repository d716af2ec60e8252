import type { Micros } from "../../../trace/record.ts";
import { defineFault } from "../define-fault.ts";
import { cut, drawnShape, shapeGroups, shapeOf, shapeProblems, shapeSchema } from "./partition.ts";
import { beginningOfShape } from "./shapes.ts";
import { sampleDuration, durationSchema, refuseTurnedRound, shareSchema, durationRangeSchema } from "../units.ts";

const positive = durationSchema({ min: 1 });
function spansOfDuty(spec: { period?: Micros | undefined; duty?: number | undefined }): [Micros, Micros] {
  const period = spec.period ?? 0;
  // In two parts, so that the product of a long period stays a safe integer.
  const seconds = Math.floor(period / 1_000_000);
  const duty = spec.duty ?? 0;
  const down = seconds * duty + Math.floor(((period - seconds * 1_000_000) * duty) / 1_000_000);
  return [down, period - down];
}

export const flap = defineFault({
  kind: "flap",
  live: true,
  family: "network",
  harm: "drops",
  about: "A partition that comes and goes, starting with a cut.",
  touches: "A message dropped because its link was cut when it was sent or when it arrived.",
  examples: [
    "{ kind: flap, shape: { shape: isolate, node: n2 }, down: 200ms, up: { min: 100ms, max: 400ms }, at: 5s, for: 20s }",
    "{ kind: flap, shape: { shape: links, links: [[n1, n2]] }, period: 1s, duty: 30%, at: 5s, for: 20s }",
  ],
  on: "own-fields",
  fields: {
    shape: shapeSchema.describe("The partition that comes and goes."),
    down: durationRangeSchema.optional().describe("Duration of the cut at the beginning of each cycle."),
    up: durationRangeSchema.optional().describe("Duration without a cut in each cycle."),
    period: positive.optional().describe("Length of a cycle. Use it with `duty`, in place of `down` and `up`."),
    duty: shareSchema().optional().describe("The share of each period in which the links are cut."),
  },
  check: (spec, context) => {
    const hasSpans = spec.down !== undefined && spec.up !== undefined && (spec.period ?? spec.duty) === undefined;
    const hasDuty = spec.period !== undefined && spec.duty !== undefined && (spec.down ?? spec.up) === undefined;
    const bad = (message: string, path: string[]): void => context.addIssue({ code: "custom", message, path });
    if (!hasSpans && !hasDuty) bad("either down and up, or period and duty", []);
    const [down, up] = hasDuty ? spansOfDuty(spec) : [1, 1];
    if (down < 1 || up < 1) bad("a share between 0% and 100%, such as 30%", ["duty"]);
    refuseTurnedRound("down", "up")(spec, context);
  },
  groups: (spec) => shapeGroups(spec.shape),
  problems: (spec) => shapeProblems(spec.shape, ["shape"]),
  start: ({ id, spec, groups, cluster, random, touch, after }) => {
    const shape = shapeOf(spec.shape, groups);
    const [dutyDown, dutyUp] = spansOfDuty(spec);
    const down = spec.down ?? dutyDown;
    const up = spec.up ?? dutyUp;
    let heal = (): void => undefined;
    const cycle = (): void => {
      heal = cut(cluster, shape, { fault: id, touch });
      after(sampleDuration(down, random), () => {
        heal();
        after(sampleDuration(up, random), cycle);
      });
    };
    cycle();
    return () => heal();
  },
  cuts: ({ shape }) => shapeOf(shape, shapeGroups(shape)),
  disturbs: "nobody",
  begins: (fault) => {
    const sentence = beginningOfShape(fault, fault.spec["shape"]);
    return `The network flaps. Again and again, ${/^(The|Each|Links) /.test(sentence) ? sentence.charAt(0).toLowerCase() + sentence.slice(1) : sentence}`;
  },
  ends: () => "The network stops flapping.",
  draws: {
    effect: (draw) => draw.fc.record({ shape: drawnShape(draw), down: draw.ms(50, 2_000), up: draw.ms(50, 2_000) }),
  },
});
