// Losses of a disk that the program's code does not lead a reader to expect: a write that asked for a sync in vain, a torn write, and a
// loss that ext4 would not leave. The explanation of a cluster tells its losses itself.
import type { ContextLine } from "../results/cluster-explanation.ts";
import type { Contribution } from "../results/run-account.ts";
import { describeMissingStep } from "../trace/disk-loss.ts";
import { replayTrace } from "../trace/listeners.ts";
import type { TraceRecord } from "../trace/record.ts";
import type { FailedRun } from "./failed-run.ts";

/** @returns the last such loss before the failure, as context. */
export function findSurprisingLoss({ trace, account }: FailedRun): Contribution | undefined {
  if (account.figure === "lanes") return undefined;
  let last: ContextLine | undefined;
  const on = (record: TraceRecord): void => {
    if (record.kind !== "point" || record.time > account.moment.time) return;
    const { id, time, node, fields } = record;
    if (fields["ignoredFlush"] === true || fields["torn"] === true || fields["needs"] === "posix")
      last = { time, record: id, text: `On ${node}, ${describeMissingStep(fields) ?? ""}.` };
  };
  replayTrace(trace, [{ triggers: ["point:disk.lost"], on }]);
  return last && { steps: [], context: [last] };
}
