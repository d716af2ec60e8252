// The *account* of a failed run: its main failure with one rule, one moment and one headline, and the other failures. Every output
// formats this, and chooses nothing.
import type { Moment } from "./cluster-explanation.ts";
import { describeViolation } from "./headline.ts";
import { findMainVerdict, isViolated, type ViolatedVerdict } from "./main-failure.ts";
import type { RunResult } from "./result.ts";

export interface RunAccount {
  readonly main: ViolatedVerdict;
  /** The wrong step, which its rule may have noticed only later. */
  readonly moment: Moment;
  readonly headline: string;
  /** In the order of the verdicts. */
  readonly others: readonly ViolatedVerdict[];
}

/** @returns `undefined` if no rule has failed. */
export function readAccount(result: RunResult): RunAccount | undefined {
  const { clusterExplanation: cluster, explanation: service } = result;
  const violated = result.verdicts.filter(isViolated);
  // A result from before version 0.13 may have the steps of another rule than today's choice.
  const explained = violated.find(({ checker }) => checker === (cluster?.rule ?? service?.rule.name));
  const main = explained ?? findMainVerdict(result);
  if (main === undefined) return undefined;
  const { violation } = main;
  const steps: readonly (Moment & { readonly isBad?: true })[] =
    cluster?.steps ?? service?.rows ?? violation.steps ?? [];
  const { time, record } = steps.findLast((step) => step.isBad && step.time <= violation.time) ?? violation;
  return {
    main,
    moment: { time, record },
    headline: cluster?.headline ?? service?.title ?? describeViolation(main, result),
    others: violated.filter((verdict) => verdict !== main),
  };
}
