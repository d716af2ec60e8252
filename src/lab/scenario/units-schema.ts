import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import type { Micros } from "../../trace/record.ts";
import { parseDuration } from "../../text/units.ts";

const RATE_TEXT = 'a rate with a unit, such as "50/s" or "6/min"';

const RATE_MAX = 1_000_000;

/** Events over a span of time. */
export interface Rate {
  readonly count: number;
  readonly per: Micros;
}

const RATE = /^(\d+(?:\.\d{1,3})?)\s*\/\s*(ms|s|min|m|h)$/;

/** `50/s`. */
export const rateSchema = z
  .string({ error: RATE_TEXT })
  .meta({ pattern: RATE.source, description: "A rate with a unit: 50/s, 6/min." })
  .transform((text, context): Rate => {
    const match = RATE.exec(text.trim());
    // `0.5/s` is 5 in 10 s.
    const [whole = "0", fraction = ""] = match?.[1]?.split(".") ?? [];
    const count = Number(whole + fraction);
    const per = match === null ? undefined : parseDuration(`1${"0".repeat(fraction.length)}${match[2] as string}`);
    if (per !== undefined && count > 0 && Number(match?.[1]) <= RATE_MAX) return { count, per };
    const message =
      Number(match?.[1]) > RATE_MAX ? `a rate of at most ${RATE_MAX} for its unit, such as "1000/ms"` : RATE_TEXT;
    context.addIssue({ code: "custom", message, params: { code: "SCENARIO_RATE" } });
    return z.NEVER;
  });

const positive = durationSchema({ min: 1 });
const constantLatency = z.strictObject({ constant: durationSchema() });
/** `latency: 2ms` is the constant. */
const bareLatency = durationSchema().transform((constant) => ({ constant }));
const uniformLatency = z.strictObject({ uniform: z.strictObject({ min: durationSchema(), max: durationSchema() }) });
const logNormalLatency = z.strictObject({ logNormal: z.strictObject({ median: positive, p99: positive }) });
const heavyTailLatency = z.strictObject({
  heavyTail: z.strictObject({ min: positive, median: positive, max: positive }),
});

/** Duration: `2ms`, `{ constant: 2ms }` or a distribution; parsed to µs. */
export const latencySchema = z
  .union([bareLatency, constantLatency, uniformLatency, logNormalLatency, heavyTailLatency])
  .superRefine((spec, context) => {
    const bad = (message: string): void =>
      context.addIssue({ code: "custom", message, params: { code: "SCENARIO_LATENCY" } });
    if ("uniform" in spec && spec.uniform.min > spec.uniform.max) bad("a latency whose min is not above its max");
    if ("logNormal" in spec && spec.logNormal.median > spec.logNormal.p99)
      bad("a latency whose median is not above its p99");
    if (
      "heavyTail" in spec &&
      !(spec.heavyTail.min <= spec.heavyTail.median && spec.heavyTail.median <= spec.heavyTail.max)
    )
      bad("a latency with min ≤ median ≤ max");
  })
  .meta({ id: "Latency", description: "A duration: constant or a distribution." });
