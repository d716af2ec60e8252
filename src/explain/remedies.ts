// The usual remedy for a diagnosis. Advice that the code already follows, or that would not cure this race, is worse than none.
import type { PatternName } from "../trace/calls/call.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { listCalls, readWhole } from "./requests.ts";

/** For the patterns whose remedy is the same in every protocol. */
const REMEDIES: Readonly<Partial<Record<PatternName, string>>> = {
  "stale-write":
    "Write the copy only if its source is unchanged: compare a version, or hold a lock from the read to the write.",
  "stale-snapshot": "Take the lock before the first read of the transaction, or let the stale read lock its rows too.",
  "half-done":
    "Make both changes in one transaction. Or use an outbox: store the intent first, and retry the other steps until they succeed.",
  "effect-twice": "Give all attempts one idempotency key, and let the receiver refuse the second.",
  "exhausted-pool":
    "Release each connection on every path, in `finally`. While you hold one, use it and do not ask the pool for another.",
};

export const TWO_LEADERS_REMEDY =
  "Let only the holder of a lease do this work, and stop it before the lease can have expired, even if the store does not answer. Send a fencing token with each write, so that the receiver can refuse an old leader.";

const RACES: readonly PatternName[] = ["lost-update", "check-then-insert", "check-then-act", "write-skew"];

export function findRemedy({ pattern, cause, remedy, requests }: Diagnosis): string | undefined {
  if (remedy !== undefined && "text" in remedy) return remedy.text;
  if (pattern === undefined) return undefined;
  if (pattern === "effect-twice" && hasOneKey(requests, cause))
    return "Both attempts already had the same idempotency key, so the receiver must refuse the second.";
  const fitting = remedy?.pattern ?? pattern;
  const usual = cause?.call.decoder.remedies?.[fitting] ?? REMEDIES[fitting];
  if (usual === undefined || !RACES.includes(pattern)) return usual;
  // A remedy quotes the keywords that it recommends, such as `FOR UPDATE`.
  const keywords = [...usual.matchAll(/`([A-Z][A-Z ]{3,})`/g)].map(([, keyword = ""]) => keyword);
  const texts = requests.flatMap(listCalls).map(({ call }) => readWhole(call).toUpperCase());
  return keywords.some((keyword) => texts.some((text) => new RegExp(`\\b${keyword}\\b`).test(text)))
    ? undefined
    : usual;
}

function hasOneKey(requests: Diagnosis["requests"], cause: Diagnosis["cause"]): boolean {
  const key = cause?.call.request.idempotencyKey;
  return (
    key !== undefined &&
    requests.flatMap(listCalls).filter(({ call }) => call.request.idempotencyKey === key).length > 1
  );
}
