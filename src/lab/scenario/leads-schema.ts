import { z } from "zod";
import { callPatternSchema } from "../../sim/faults/trigger.ts";
import { durationSchema } from "../../sim/faults/units.ts";
import { WORK_WAIT_MAX, type Ending, type LeadsRule } from "../../trace/calls/leads-rule.ts";
import { formatDuration } from "../../text/units.ts";
import { onceFields } from "./once-schema.ts";

export const LEADS_TO = "leads-to";
export const LEADS_SUBJECT =
  "from, id and call, such as { from: api POST /orders, id: answer.json.id, call: pay POST /charges }";

/** A call or a printed line that ends a unit of work, as it is written. */
export interface EndingInput {
  readonly call?: string;
  readonly line?: string;
  readonly by?: string;
}

/** The rule as it is written. */
export interface LeadsRuleInput extends EndingInput {
  readonly from: string;
  readonly id: string;
  readonly or?: string | EndingInput | readonly (string | EndingInput)[];
  readonly within?: string;
}

const part = z.string({ error: "a part of the call, such as json.order" }).min(1);

const endingFields = {
  call: onceFields.call.describe("Pattern for the call that must take effect: [FROM ->] TO OPERATION."),
  line: onceFields.line.describe("Regular expression for the line that must be printed; its first group is the id."),
  by: part.optional().describe("Part of that call with the id; default anywhere in it, if the id is distinctive."),
};

function checkEnding({ call, line, by }: Ending, context: z.RefinementCtx): void {
  if ((call === undefined) === (line === undefined))
    context.addIssue({ code: "custom", message: "either call or line, such as { call: pay POST /charges }" });
  else if (line !== undefined && by !== undefined)
    context.addIssue({ code: "custom", message: "no such key beside line, whose group is the id", path: ["by"] });
}

const otherSchema = z.union([
  callPatternSchema.transform((call): Ending => ({ call })),
  z.strictObject(endingFields).superRefine(checkEnding),
]);

export const leadsSchema = z
  .strictObject({
    from: callPatternSchema.describe("Pattern for the calls that accept work: [FROM ->] TO OPERATION."),
    id: part.describe("Part of that call or of its answer with the id, such as json.order or answer.json.id."),
    ...endingFields,
    or: z
      .union([otherSchema, z.array(otherSchema).min(1)])
      .optional()
      .describe("Other good endings, such as a dead-letter list: a pattern, { call, by } or { line }, or a list."),
    within: durationSchema({ min: 1_000 })
      .optional()
      .describe(`The longest wait while no fault is active; default ${formatDuration(WORK_WAIT_MAX)}.`),
  })
  .superRefine(checkEnding)
  .transform(({ from, id, or = [], within, ...effect }): LeadsRule => {
    const name = `${LEADS_TO} ${effect.call ?? `/${effect.line ?? ""}/`} from ${from}`;
    return {
      name: within === undefined ? name : `${name} within ${formatDuration(within)}`,
      from,
      id,
      endings: [effect, ...[or].flat()],
      within: within ?? WORK_WAIT_MAX,
    };
  })
  .describe("Each acknowledged call is followed by an effect with its id, such as a charge for each accepted order.");
