// Ends a trial at its violation. What follows, such as a minute of final reads from a member that has crashed, changes no verdict.
import { exitCodeOf } from "../../lab/run/outcome.ts";
import type { RunExtension } from "../../lab/run/extension.ts";
import type { Micros } from "../../trace/record.ts";

const POLL_MIN_US: Micros = 500_000;
/** A rule about a history checks all of it for each answer, so the polls of a long run lie further apart. */
const POLL_SHARE = 1 / 10;

export interface EarlyEnd {
  /** For the options of the run. */
  readonly signal: AbortSignal;
  readonly extension: RunExtension;
  readonly hasEnded: () => boolean;
  /** True if it has ended at its deadline, without the violation. */
  readonly isOverdue: () => boolean;
}

/**
 * @param rule  The rule whose violation ends the run; `undefined` for any rule.
 * @param interruption  Also ends the run.
 * @param deadline  The time at which a run without the violation ends.
 */
export function endAtViolation(
  rule: string | undefined,
  interruption: AbortSignal | undefined,
  deadline: Micros = Infinity,
): EarlyEnd {
  const controller = new AbortController();
  return {
    signal: interruption === undefined ? controller.signal : AbortSignal.any([interruption, controller.signal]),
    hasEnded: () => controller.signal.aborted,
    isOverdue: () => controller.signal.reason === exitCodeOf("inconclusive"),
    extension: () => {
      let isJudged = false;
      return {
        connect({ cluster, listViolated }) {
          const poll = (): void => {
            if (isJudged) return;
            const { now } = cluster.kernel;
            // The reason is the exit code of the run.
            if (listViolated(rule).length > 0) controller.abort(exitCodeOf("violated"));
            else if (now >= deadline) controller.abort(exitCodeOf("inconclusive"));
            else cluster.at(Math.min(deadline, now + Math.max(POLL_MIN_US, Math.floor(now * POLL_SHARE))), poll);
          };
          cluster.at(cluster.kernel.now + POLL_MIN_US, poll);
        },
        review(findings) {
          isJudged = true;
          return findings;
        },
      };
    },
  };
}
