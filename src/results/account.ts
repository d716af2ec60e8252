// The *account* of a failed run, as plain data: its main failure with one rule, one moment and one headline, and what led to it.
// `result.json` stores it. Every output formats this, and chooses nothing.
import { buildAccount } from "./account/build-account.ts";
import type { Explanation } from "./explanation.ts";
import type { LaneFigure, RunAccount } from "./run-account.ts";
import type { RunResult } from "./result.ts";
import { isViolated, type PrintedLine, type ViolatedVerdict } from "./verdict.ts";

/** What `result.json` keeps beside the account, in its fields `clusterExplanation` and `explanation`. */
interface Exhibits {
  /** Present if the figure is `lanes`. */
  readonly lanes?: LaneFigure;
  /** Present if the figure is `requests`. */
  readonly requests?: Explanation;
  /** The frames that a failed process printed, the innermost first. Empty if only the violation has them. */
  readonly stack: readonly string[];
  /** The output that was chosen to go with the steps. */
  readonly printed: readonly PrintedLine[];
}

/** The whole account, with its figure and the verdicts that it names. */
export interface ReadAccount extends RunAccount, Exhibits {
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
  if (account === undefined || main === undefined) return undefined;
  return { ...account, ...readExhibits(account, result), main, others: violated.filter((verdict) => verdict !== main) };
}

function readExhibits(
  { figure, steps, context }: RunAccount,
  { clusterExplanation, explanation }: RunResult,
): Exhibits {
  if (figure === "lanes" && clusterExplanation !== undefined) {
    const { lanes, omitted, trials = [], failsWithoutFaults, chart, stack = [], printed } = clusterExplanation;
    return {
      lanes: {
        steps,
        context,
        lanes,
        omitted,
        trials,
        ...(chart && { chart }),
        ...(failsWithoutFaults !== undefined && { failsWithoutFaults }),
      },
      stack,
      printed,
    };
  }
  return { ...(figure === "requests" && explanation && { requests: explanation }), stack: [], printed: [] };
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
