// Matches the names of failures that any release has stored, in findings and in `sweep.json`.
import { readFound } from "../../results/findings.ts";
import { ASSERTIONS_HOLD } from "../../results/properties.ts";
import type { RunResult } from "../../results/result.ts";
import { isViolated, type Verdict, type ViolatedVerdict } from "../../results/verdict.ts";
import { fitsMasked, MASK } from "../../text/secrets/masks.ts";

/** The items that failed in a run, as `sweep.json` has them. */
interface StoredItems {
  readonly what: readonly string[];
  readonly also?: readonly { readonly rule: string }[];
}

/**
 * The rule or other item that the fingerprint of a stored failure names, or `""`. The run of a finding keeps that name, so it need
 * not come first in `what`.
 */
export function readMainItem({ what, also = [] }: StoredItems): string {
  return what.find((name) => also.every(({ rule }) => rule !== name)) ?? "";
}

/** The violated rule that the fingerprint of a finding names. Its runs keep that name, whichever rule today's order would choose. */
export function findKeptVerdict(result: RunResult): ViolatedVerdict | undefined {
  const { fingerprint = "" } = readFound(result);
  return result.verdicts.filter(isViolated).find((verdict) => isFingerprintOf(fingerprint, verdict));
}

/** Before version 0.14, a missed expectation named a run in which a rule about damage had failed too. */
export function keepsExpectation(result: RunResult): boolean {
  return readFound(result).fingerprint?.startsWith("expect:") === true;
}

/**
 * True if a stored fingerprint names this failure. Fingerprints of version 0.1 contain counts (`…: 2 of 10 did`),
 * and do not say if a fault was active. Those up to version 0.3 contain the secrets of an expectation.
 */
export function isSameSignature(kept: string, now: string): boolean {
  if (now.includes(MASK) && fitsMasked(now, kept)) return true;
  if (kept.startsWith(`${ASSERTIONS_HOLD}:`) && maskWords(kept) === maskWords(now)) return true;
  return kept === now || kept.replace(/: \d+ of \d+ did$/, "") === now.replace(/:undisturbed$/, "");
}

/** Version 0.14 wrote `#` for each run of digits in the message of an assertion. */
function maskWords(fingerprint: string): string {
  return fingerprint.replace(/[^\s:]*[\d#•][^\s:]*/g, "#");
}

/** True if a fingerprint is that of a violation of this rule. */
export function isFingerprintOf(fingerprint: string, rule: Pick<Verdict, "invariant" | "checker">): boolean {
  return fingerprint.startsWith(`${ruleOf(rule)}:`);
}

export function ruleOf({ invariant, checker }: Pick<Verdict, "invariant" | "checker">): string {
  return invariant === "" ? checker : invariant;
}
