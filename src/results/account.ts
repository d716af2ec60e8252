// The *account* of a failed run, as plain data: its main failure with one rule, one moment and one headline, and what led to it.
// `result.json` stores it. Every output formats this, and chooses nothing.
import { buildAccount } from "./account/build-account.ts";
import type { RunAccount } from "./run-account.ts";
import type { RunResult } from "./result.ts";
import { isViolated, type ViolatedVerdict } from "./verdict.ts";

/** An account with the verdicts that it names. */
export interface ReadAccount extends RunAccount {
  readonly main: ViolatedVerdict;
  /** In the order of the verdicts. */
  readonly others: readonly ViolatedVerdict[];
}

/**
 * A result that no further run has explained, or one from before version 0.13, gets the account that its own fields give.
 *
 * @returns `undefined` if no rule has failed.
 */
export function readAccount(result: RunResult): ReadAccount | undefined {
  const account = result.account ?? buildAccount(result);
  const violated = result.verdicts.filter(isViolated);
  const main = violated.find(({ checker }) => checker === account?.checker);
  return account && main && { ...account, main, others: violated.filter((verdict) => verdict !== main) };
}

/** The result as it is stored or printed as JSON. */
export function includeAccount(result: RunResult): RunResult {
  const account = result.account ?? buildAccount(result);
  return account === undefined ? result : { ...result, account };
}

/** The headline of a failure that has an explanation. */
export function findTitle(result: RunResult): string | undefined {
  const account = readAccount(result);
  return account?.figure === "none" ? undefined : account?.headline;
}
