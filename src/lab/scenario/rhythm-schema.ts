import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import type { RhythmRule } from "../../trace/calls/rhythm-rule.ts";
import { formatDuration } from "../../text/units.ts";
import { onceFields } from "./once-schema.ts";

export const KEEPS_COMING = "keeps-coming";
export const RHYTHM_SUBJECT = "call or line, such as { line: ^finished, every: 15s }";

/** The rule as it is written. */
export interface RhythmRuleInput {
  readonly call?: string;
  readonly line?: string;
  readonly node?: string;
  readonly every: string;
}

export const rhythmSchema = z
  .strictObject({
    call: onceFields.call.describe("Pattern for the calls that must succeed: [FROM ->] TO OPERATION."),
    line: onceFields.line.describe("Regular expression for the line that must be printed."),
    node: z.string().min(1).optional().describe("The node or group that must print the line; default any."),
    every: durationSchema({ min: 1_000 }).describe("The longest time without one, while no fault is active."),
  })
  .transform((rule, context): RhythmRule => {
    const { call, line, node, every } = rule;
    if ((call === undefined) === (line === undefined))
      context.addIssue({ code: "custom", message: `either ${RHYTHM_SUBJECT}` });
    else if (call !== undefined && node !== undefined)
      context.addIssue({ code: "custom", message: "no such key beside call, which names its caller", path: ["node"] });
    const subject = call ?? `/${line ?? ""}/${node === undefined ? "" : ` of ${node}`}`;
    return { ...rule, name: `${KEEPS_COMING} ${subject} every ${formatDuration(every)}` };
  })
  .describe(
    "A printed line or a successful call keeps coming, at least once in each `every` while no fault is active.",
  );
