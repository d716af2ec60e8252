import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { addAccount } from "./add-account.ts";
import { explainCluster } from "./cluster/explain-cluster.ts";

/** Explains a result from its records alone, if an earlier version stored it or no further run has explained it. */
export function completeResult(result: RunResult, trace: Trace): RunResult {
  if (result.account !== undefined) return result;
  const clusterExplanation = result.clusterExplanation ?? explainCluster({ result, trace }, result.explanation);
  return addAccount({ result: { ...result, ...(clusterExplanation && { clusterExplanation }) }, trace }).result;
}
