import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import type { KernelOptions } from "../../sim/kernel/kernel.ts";

/** Largest CPU limit, µs; `node:vm` takes its timeout as a 32-bit number of ms. */
const CPU_MAX = 3_600_000_000;

export const limitsSchema = z
  .strictObject({
    cpuPerEvent: durationSchema({ min: 1_000 })
      .refine((micros) => micros <= CPU_MAX, { error: "at most 1h" })
      .optional()
      .describe("Real CPU time that one callback and its promises, or the start of a program, may take; default 30s."),
    events: z.int().min(1).optional().describe("Number of events in the whole run; default 100 million."),
    eventsAtOnce: z
      .int()
      .min(1)
      .optional()
      .describe("Number of events in a row during which no simulated time passes; default 300,000."),
  })
  .describe("Limits that stop a run that may never end. A run that reaches one is inconclusive.");

export function toKernelLimits(limits: z.output<typeof limitsSchema> = {}): Partial<KernelOptions> {
  const { cpuPerEvent, events, eventsAtOnce } = limits;
  return {
    ...(cpuPerEvent === undefined ? {} : { hangMs: cpuPerEvent / 1_000 }),
    ...(events === undefined ? {} : { maxEvents: events }),
    ...(eventsAtOnce === undefined ? {} : { eventsAtOnceMax: eventsAtOnce }),
  };
}
