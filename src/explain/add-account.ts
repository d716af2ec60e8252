// Completes the account of a failed run from its records. To add steps of a new kind, write a contributor and list it here.
import { readAccount } from "../results/account.ts";
import { buildAccount } from "../results/account/build-account.ts";
import type { Contribution } from "../results/run-account.ts";
import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { describeBeliefs } from "./beliefs/describe-beliefs.ts";
import { listCausalSteps } from "./causal-steps.ts";
import type { FailedRun } from "./failed-run.ts";
import { findSurprisingLoss } from "./surprising-losses.ts";

const CONTRIBUTORS: readonly ((run: FailedRun) => Contribution | undefined)[] = [
  listCausalSteps,
  findSurprisingLoss,
  describeBeliefs,
];

/** @returns the same run if it has an account, or if no rule has failed. */
export function addAccount<Run extends { readonly result: RunResult; readonly trace?: Trace | undefined }>(
  run: Run,
): Run {
  const { result, trace } = run;
  const outline = result.account === undefined ? readAccount(result) : undefined;
  if (outline === undefined) return run;
  const added = trace && CONTRIBUTORS.flatMap((contribute) => contribute({ result, trace, account: outline }) ?? []);
  const account = buildAccount(result, added);
  if (account === undefined) return run;
  // A program that reads `result.json` finds the same steps in both fields.
  const cluster = account.figure === "lanes" ? result.clusterExplanation : undefined;
  const drawn = cluster && { clusterExplanation: { ...cluster, steps: account.steps } };
  return { ...run, result: { ...result, ...drawn, account } };
}
