// The keys that make a scenario a suite: its incidents, and the margins of its accepted results.
import { z } from "zod";
import type { MetricUnit } from "../../results/metrics.ts";
import { parseDuration } from "../../text/units.ts";
import { plainSchema } from "./config-schema.ts";
import type { Problem } from "./problems.ts";
import { unknownName } from "./unknown-name.ts";

export const DEFAULT_TIMINGS = 8;
const TIMINGS_MAX = 1_000;
/** The name of the row that the key `faults` makes. */
export const WRITTEN_ROW = "written faults";
/** The name of the first row of a table. */
export const STORM_ROW = "storms";

const patternsSchema = z.array(z.string().min(1), { error: "a list, such as [db is down, worker]" });
const entriesSchema = z.array(z.record(z.string(), plainSchema), { error: "a list" });

const ownIncidentSchema = z.strictObject({
  name: z
    .string({ error: "a name" })
    .regex(/^[^\s<_](?:.{0,98}\S)?$/, {
      error: "one line of at most 100 characters, with no space, < or _ at its start",
    })
    .describe("The name of its test."),
  faults: entriesSchema
    .min(1)
    .describe("As under `faults`. Their times count from the start of the incident, and `at` is `0s` by default."),
  expect: entriesSchema.optional().describe("As under `expect`, for this incident alone."),
});

const choiceSchema = z.strictObject({
  only: patternsSchema
    .optional()
    .describe("The built-in incidents to run; default all. An entry is a node, or a name in which `*` is any text."),
  skip: patternsSchema.optional().describe("The built-in incidents to leave out, in the same form."),
  add: z.array(ownIncidentSchema).optional().describe("Incidents of your own."),
  timings: z
    .int()
    .min(1)
    .max(TIMINGS_MAX)
    .optional()
    .describe(`The number of runs of each incident; default ${DEFAULT_TIMINGS}.`),
});

export const incidentsSchema = z.union([z.literal("all"), choiceSchema], {
  error: '"all", or a map with only, skip, add or timings',
});

export type IncidentChoice = z.output<typeof choiceSchema>;
export type OwnIncident = z.output<typeof ownIncidentSchema>;
type Suite = { readonly incidents?: z.output<typeof incidentsSchema> | undefined };

export function readIncidentChoice({ incidents }: Suite): IncidentChoice {
  return incidents === undefined || incidents === "all" ? {} : incidents;
}

/** A share of the accepted value, or an amount in the unit of the metric. */
export type Margin = { readonly share: number } | { readonly amount: number };

export function parseMargin(written: string | number, unit: MetricUnit): Margin | undefined {
  if (typeof written === "number")
    return written === 0 || (written > 0 && unit !== "us") ? { amount: written } : undefined;
  if (/^\d+(?:\.\d+)?%$/.test(written)) return { share: parseFloat(written) / 100 };
  const amount = unit === "us" ? parseDuration(written) : undefined;
  return amount === undefined || amount < 0 ? undefined : { amount };
}

export const marginSchema = z.record(
  z.string(),
  z
    .union([z.number(), z.string()], { error: "a duration such as 2s, a count such as 20, or a share such as 25%" })
    .optional(),
  { error: "a margin for each metric, such as { downtime: 2s, unserved: 25% }" },
);

export function checkMargins(
  margins: z.output<typeof marginSchema>,
  units: ReadonlyMap<string, MetricUnit>,
): Problem[] {
  return Object.entries(margins).flatMap(([metric, written]) => {
    const path = ["margin", metric];
    const unit = units.get(metric);
    if (unit === undefined)
      return unknownName("SCENARIO_UNKNOWN_KEY", path, `Unknown metric "${metric}".`, metric, [...units.keys()], []);
    if (written === undefined || parseMargin(written, unit) !== undefined) return [];
    const expected = `${unit === "us" ? "a duration such as 2s" : "a count such as 20"}, or a share such as 25%`;
    return {
      code: "SCENARIO_VALUE",
      path,
      message: `Invalid margin for ${metric}.`,
      expected,
      got: JSON.stringify(written),
    };
  });
}

/** Checks each incident of the user's own as the scenario with its faults. */
export function checkOwnIncidents(
  input: { readonly incidents?: unknown },
  check: (variant: unknown) => readonly Problem[],
): Problem[] {
  const { incidents: _, ...scenario } = input;
  const { add = [] } = readIncidentChoice(input as Suite);
  return add.flatMap(({ name, faults, expect = [] }, index) => {
    const base = ["incidents", "add", index];
    if (name === WRITTEN_ROW || add.findIndex((other) => other.name === name) < index) {
      const message = `Another test of this scenario has the name "${name}".`;
      return { code: "SCENARIO_VALUE", path: [...base, "name"], message, expected: "a name of its own" };
    }
    const timed = faults.map((fault) => ("when" in fault ? fault : { at: "0s", ...fault }));
    // A run lasts as long as its incident needs.
    const problems = check({ ...scenario, faults: timed, expect, duration: "20h" });
    return problems.flatMap((problem) => {
      const isOwn = problem.path[0] === "faults" || problem.path[0] === "expect";
      return isOwn ? { ...problem, path: [...base, ...problem.path] } : [];
    });
  });
}
