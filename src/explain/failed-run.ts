import type { ReadAccount } from "../results/account.ts";
import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";

/** What a contributor of steps reads. */
export interface FailedRun {
  readonly result: RunResult;
  readonly trace: Trace;
  /** As far as the result alone gives it. */
  readonly account: ReadAccount;
}
