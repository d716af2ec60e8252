// The keys of a scenario that these workloads have beside the common ones.
import { z } from "zod";
import type { IsolationLevel } from "../../history/anomaly.ts";
import { durationSchema } from "../../sim/faults/units.ts";
import { formatMilliseconds, parseDuration } from "../../text/units.ts";

/** Longer than the second after which PostgreSQL looks for a deadlock. */
export const TIMEOUT_MS = 2_000;
/** TCP's retransmissions back off, so replicas may need about as long to meet again as a partition lasted. */
export const SETTLE_MS = 60_000;

/** A former leader may refuse reads for good. If the other nodes agree, the final reads wait only this long for it. */
export const REFUSAL_MS = 7_000;

const duration = durationSchema({ min: 1_000 });

/** A duration that stays text, so that fields are the same before and after validation. */
export const durationText = duration.in.superRefine((text, context) => {
  for (const { message } of duration.safeParse(text).error?.issues ?? [])
    context.addIssue({ code: "custom", message, params: { code: "SCENARIO_DURATION" } });
});

export const commonFields = {
  timeout: durationText
    .optional()
    .describe(`With \`client\`: time limit of each call of the client. Default ${formatMilliseconds(TIMEOUT_MS)}.`),
  settle: durationText
    .optional()
    .describe(
      `With \`client\`: time limit of the final reads. Default ${formatMilliseconds(SETTLE_MS)}, and ${formatMilliseconds(REFUSAL_MS)} for a node that refuses them.`,
    ),
} satisfies z.ZodRawShape;

/** Of the kinds `set` and `log`. */
export const durableReadsField = z
  .boolean()
  .optional()
  .describe(
    "For `set` and `log`: an element that a read has returned must stay, even if its write was never acknowledged. By default that holds once the system has settled.",
  );

/** Of the kind `bank`. */
export const atomicField = z
  .boolean()
  .optional()
  .describe(
    "For `bank`: a transfer changes both accounts at once. With `false`, money may be on its way, as with an outbox, and only the final balances are judged. Default true.",
  );

/** Of the kind `register`, also over `http` steps. */
export const writeOnceKeysField = z
  .boolean()
  .optional()
  .describe(
    "For `register`: also write new keys, each only once, and read them back at the end. Default true, unless `keys` is 1.",
  );

export interface Fields {
  readonly timeout?: string;
  readonly settle?: string;
  readonly lease?: string;
  readonly staleReads?: boolean;
  readonly exactlyOnce?: boolean;
  readonly durableReads?: boolean;
  readonly atomic?: boolean;
  readonly writeOnceKeys?: boolean;
  readonly consistency?: IsolationLevel;
}

export function toMilliseconds(text: string | undefined, usualMs: number): number {
  return text === undefined ? usualMs : Math.ceil((parseDuration(text) ?? 0) / 1_000);
}
