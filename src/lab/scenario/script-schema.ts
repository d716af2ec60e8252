// The steps of a script, as `simulate` writes them down. With them and its faults, the scenario repeats the run without the script.
import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";

const requestSchema = z.strictObject({
  method: z.string().min(1).describe("The method of the request."),
  url: z.url({ protocol: /^https?$/ }).describe("Its URL."),
  headers: z
    .array(z.tuple([z.string(), z.string()]))
    .default([])
    .describe("Its headers, as pairs of name and value."),
  body: z.string().optional().describe("Its body, with one character for each byte."),
  follows: z.boolean().default(true).describe("Follow redirects."),
  timeout: durationSchema({ min: 1 }).describe("Time after which it fails."),
});

const stepSchema = z.strictObject({
  at: durationSchema().describe("The time of the step."),
  text: z.string().describe("The step in words, for the timeline."),
  request: requestSchema.optional().describe("An HTTP request that the step sends."),
  aborts: z.int().min(0).optional().describe("The index of an earlier step whose request it aborts."),
  fails: z.boolean().optional().describe("The script failed here, which ends the run."),
});

export const scriptSchema = z
  .array(stepSchema)
  .describe(
    "The steps of [a test script](../guides/tests.md), which `simulate` writes into its results. They repeat its requests, but not its assertions.",
  );

export type ScriptStep = z.output<typeof stepSchema>;
export type WrittenStep = z.input<typeof stepSchema>;
export type ScriptRequest = z.output<typeof requestSchema>;

export function parseStep(step: WrittenStep): ScriptStep {
  return stepSchema.parse(step, { jitless: true });
}

/** The end of a request. */
export type ScriptAnswer =
  | {
      readonly error?: undefined;
      readonly status: number;
      readonly headers: readonly (readonly [name: string, value: string])[];
      readonly body: Uint8Array;
      readonly isRedirected: boolean;
    }
  | { readonly error: string; readonly isTimeout: boolean };

/** The running program of the client. It takes the orders `request` and `abort`, each with the index of its `step`. */
export interface ScriptClient {
  /** Set from outside the simulation. It must write no record. */
  onAnswer?: (step: number, answer: ScriptAnswer) => void;
}
