// Counts the runs of a scheduled job that an incident has cost. Downtime cannot tell a run that came late from one that never came.
//
// An example. A report is sent each minute, last at 60 s. Its worker is down from 110 to 130 s. If the next reports come at 130 and
// 180 s, two were due and two came. If only the second one comes, one run was skipped.
import { listDoing } from "../../service/regular/normal.ts";
import type { RegularWork } from "../../service/regular/regular-work.ts";
import type { SuccessLog } from "../../service/regular/success-log.ts";
import type { Micros } from "../../trace/record.ts";

/** Quicker work is a poll or a heartbeat, whose downtime says it all. */
const PERIOD_MIN: Micros = 10_000_000;
/** The longest gap of a schedule, in its mean gaps. A scheduler that polls starts each run a little late. */
const GAP_MAX = 1.5;
/** A run counts as due this share of a period early, since the period is an estimate. */
const SLACK = 0.1;

/** The successes of a job up to one of its runs. */
interface Progress {
  readonly count: number;
  readonly last: Micros;
}

export class SkippedRuns {
  readonly #jobs: readonly RegularWork[];
  #before: readonly Progress[] = [];

  constructor(work: readonly RegularWork[]) {
    this.#jobs = work.filter(isScheduled);
  }

  /** Call it just before the first fault. */
  begin(log: SuccessLog): void {
    this.#before = this.#jobs.map((job) => readProgress(job, log));
  }

  /** @returns those of the job that has lost most; `undefined` if no job has run before and after the faults began. */
  count(log: SuccessLog): number | undefined {
    const counts = this.#jobs.flatMap((job, i) => {
      const before = this.#before[i];
      const after = readProgress(job, log);
      if (before === undefined || before.count === 0 || after.count <= before.count) return [];
      const due = Math.floor((after.last - before.last) / job.rhythm.meanGap + SLACK);
      return Math.max(0, due - (after.count - before.count));
    });
    return counts.length === 0 ? undefined : Math.max(...counts);
  }
}

/** One write in each period, which no client has asked for. */
function isScheduled({ type, ids, replica, needsLoad, isForRequests, rhythm }: RegularWork): boolean {
  const isOwnWrite =
    (type === "effect" || type === "write") && (ids ?? replica) === undefined && !needsLoad && !isForRequests;
  return isOwnWrite && rhythm.meanGap >= PERIOD_MIN && rhythm.gapMax <= GAP_MAX * rhythm.meanGap;
}

function readProgress(job: RegularWork, log: SuccessLog): Progress {
  const tallies = listDoing(job, log).map(({ successes }) => successes);
  return {
    count: tallies.reduce((sum, { total }) => sum + total, 0),
    last: Math.max(...tallies.map(({ latest }) => latest?.time ?? -Infinity)),
  };
}
