import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import { EVENTS_AT_ONCE_MAX, EVENTS_MAX, HANG_MS, type KernelOptions } from "../../sim/kernel/kernel.ts";
import { formatMilliseconds } from "../../text/units.ts";
import { formatCount } from "../../text/words.ts";

/** Largest CPU limit, µs; `node:vm` takes its timeout as a 32-bit number of ms. */
const CPU_MAX = 3_600_000_000;

export const limitsSchema = z
  .strictObject({
    cpuPerEvent: durationSchema({ min: 1_000 })
      .refine((micros) => micros <= CPU_MAX, { error: "at most 1h" })
      .optional()
      .describe(
        `Real CPU time that one callback and its promises, or the start of a program, may take; default ${formatMilliseconds(HANG_MS)}.`,
      ),
    events: z
      .int()
      .min(1)
      .optional()
      .describe(`Number of events in the whole run; default ${formatCount(EVENTS_MAX)}.`),
    eventsAtOnce: z
      .int()
      .min(1)
      .optional()
      .describe(
        `Number of events in a row during which no simulated time passes; default ${formatCount(EVENTS_AT_ONCE_MAX)}.`,
      ),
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
