// Runs the timings of rows. The timings of one row follow each other and depend on no other row, so any number of workers,
// any shard and any choice of rows give a row the same result.
import type { KnownFailure } from "../examine/failure/failure-ids.ts";
import type { Survey } from "../survey/survey.ts";
import { countNeededTimings, judgeRow, type RowContext } from "./judge-row.ts";
import type { DoJob, JobProgress, PlayedTiming } from "./suite-jobs.ts";
import { isShrunk, type ExplainedTiming, type TimelineJob } from "./timeline-jobs.ts";
import type { Cost, PlannedRow, RowResult, TimingOutcome } from "./suite.ts";
import type { Blame, Regression } from "../results/regression.ts";
import { listGrownCounts } from "./causes.ts";
import { listAcceptedPromises, listAllKnownFailures } from "./known-failures.ts";
import { judgeSample, listSampledTimings } from "./sample-row.ts";
import type { RunResult } from "../results/result.ts";
import { judgeResult } from "./incidents/judge-timing.ts";
import { findCulprit } from "./culprit.ts";

export interface RowSettings extends RowContext, Pick<TimelineJob, "output"> {
  readonly survey: Survey | undefined;
  readonly doJob: DoJob;
  /** A sample of its timings may clear a row. */
  readonly isQuick?: boolean | undefined;
}

export class RowRun {
  readonly played: PlayedTiming[] = [];
  /** The real time of each timing. It is no part of the result. */
  readonly wallTimesMs: number[] = [];
  /** The worst timing of a row that does not pass. */
  explained: ExplainedTiming | undefined;
  blame: Blame | undefined;
  stormOnBase: RowResult["stormOnBase"];
  firstResult: PlayedTiming["result"];
  readonly planned: PlannedRow;
  /** The number of timings to run. A new failure lowers it, and a narrow result that must be confirmed raises it. */
  needed: number;
  /** How far the job that is now running has come. */
  progress: JobProgress | undefined;
  /** See {@link JobProgress.failed}. */
  #failed: PlayedTiming | undefined;
  #settings: RowSettings;
  /** The timings of its sample; empty if it runs all timings. */
  #sampled: readonly number[];
  #bySample: RowResult | undefined;
  #culprit: Promise<string | undefined> | undefined;
  #culpritText: string | undefined;

  constructor(planned: PlannedRow, settings: RowSettings) {
    this.planned = planned;
    this.#sampled = settings.isQuick === true ? listSampledTimings(planned) : [];
    this.needed = this.#sampled.length === 0 ? planned.timings : this.#sampled.length;
    this.#settings = settings;
  }

  get outcomes(): TimingOutcome[] {
    return this.played.map(({ outcome }) => outcome);
  }

  get context(): RowContext {
    return this.#settings;
  }

  /** The failures that any row has accepted. */
  get known(): KnownFailure[] {
    return listAllKnownFailures(this.#settings.accepted);
  }

  /** An update must meet the failures that its promises will have once they are stored. */
  get #declaredPromises(): PlannedRow["promises"] {
    const { accepted, isUpdate } = this.#settings;
    return isUpdate ? this.planned.promises : listAcceptedPromises(accepted);
  }

  get isDone(): boolean {
    return this.outcomes.length >= this.needed;
  }

  judge(): RowResult {
    const row = this.#bySample ?? judgeRow(this.planned, this.outcomes, this.#settings);
    const shown = this.explained?.result.seed === row.worst?.seed ? this.explained : undefined;
    return {
      ...(shown !== undefined && isShrunk(shown) ? withHeadlineOf(row, shown.result) : row),
      ...(this.#culpritText !== undefined && { culprit: this.#culpritText }),
      ...(this.stormOnBase !== undefined && { stormOnBase: this.stormOnBase }),
      report: shown?.report,
    };
  }

  /** See {@link RowContext.onBase}. */
  compareWithBase(onBase: Cost): void {
    this.#settings = { ...this.#settings, onBase };
  }

  /** @returns false after an interruption. */
  async runNext(): Promise<boolean> {
    const { survey, accepted, isUpdate } = this.#settings;
    const startedAtMs = performance.now();
    this.#failed = undefined;
    const answer = await this.#doJob("timing", {
      row: this.planned,
      timing: this.#sampled[this.played.length] ?? this.played.length + 1,
      survey,
      known: this.known,
      promises: this.#declaredPromises,
      isUpdate,
      isAccepted: accepted?.has(this.planned.name) === true,
      mayLackIds: !isUpdate && this.known.length === 0,
      confirmed: this.outcomes.flatMap(({ failures }) => failures),
      confirmedCounts: this.outcomes.flatMap(({ workCounts = [] }) => workCounts),
      identified: this.played.flatMap(({ failureKey: key, outcome: { failures } }) =>
        key === undefined ? [] : { key, failures },
      ),
    });
    const played = answer ?? this.#failed;
    if (played === undefined) return false;
    this.firstResult ??= played.result;
    this.played.push(played);
    this.wallTimesMs.push(performance.now() - startedAtMs);
    if (this.#sampled.length > 0) this.#reviewSample();
    if (this.#sampled.length === 0) this.needed = countNeededTimings(this.planned, this.outcomes, this.#settings);
    return answer !== undefined;
  }

  /** A row that its sample does not clear goes on from timing 2, and so gets the same result as without `--quick`. */
  #reviewSample(): void {
    this.#bySample = judgeSample(this.planned, this.outcomes, this.#settings);
    if (this.#bySample !== undefined) return;
    this.#sampled = [];
    this.played.splice(1);
  }

  /** See `culprit.ts`. */
  async nameCulprit(): Promise<void> {
    const { planned: row, known, outcomes } = this;
    const confirmed = outcomes.flatMap(({ failures }) => failures);
    const confirmedCounts = outcomes.flatMap(({ workCounts = [] }) => workCounts);
    const job = { row, timing: 1, survey: this.#settings.survey, known, confirmed, confirmedCounts };
    this.#culprit ??= findCulprit(
      this.judge(),
      async (onlyBreaks) => (await this.#doJob("timing", { ...job, onlyBreaks }))?.outcome,
    );
    this.#culpritText = await this.#culprit;
  }

  /** Writes the timeline of the worst timing, unless that has been done. */
  async writeTimeline(regression?: Regression): Promise<void> {
    const { output } = this.#settings;
    const row = this.judge();
    const { worst, change, title, differences } = row;
    const written = worst && this.played[worst.timing - 1]?.written;
    if (worst === undefined || written === undefined || this.explained?.result.seed === worst.seed) return;
    const check = regression && listGrownCounts(row)[0]?.check;
    // The row of the table already says what has got worse.
    if (regression !== undefined && output === undefined) return;
    const about = change === "worse" ? `"${title}" is worse than accepted: ${differences.join("; ")}` : title;
    const job = {
      written: { ...written, about },
      seed: worst.seed,
      output,
      regression,
      check,
      isStorm: row.isStorm,
      focus: worst.focus,
    };
    const confirmedCounts = this.outcomes.flatMap(({ workCounts = [] }) => workCounts);
    this.explained = await this.#doJob("timeline", { ...job, confirmedCounts });
  }

  readonly #doJob: DoJob = (type, job) =>
    this.#settings
      .doJob(type, job, (progress) => {
        this.progress = progress;
        this.#failed = progress.failed;
      })
      .finally(() => (this.progress = undefined));
}

/** The keys and times in the headline of a storm are not those of its shrunk run, whose story follows it. */
function withHeadlineOf(row: RowResult, shrunk: RunResult): RowResult {
  const { reason } = judgeResult(shrunk, []);
  return reason === undefined || row.worst === undefined ? row : { ...row, reason, worst: { ...row.worst, reason } };
}

export interface RunRowsOptions {
  readonly workers: number;
  /** The rows that failed in the last command, and so are likely to fail again. */
  readonly failedLast?: ReadonlySet<RowRun>;
  /** Called after each timing. @returns false to start no further timing. */
  readonly onTiming?: (row: RowRun) => boolean;
  /** Called for each row that has ended, so that a failure has its timeline even if the user interrupts the table. */
  readonly explain?: (row: RowRun) => Promise<void>;
}

/**
 * The likely failure comes first: all timings of the rows that failed last, and then all storms, since each is new. Then comes the first
 * timing of every other row, where most of their failures show. Timelines come next, and then the other timings.
 */
export async function runRows(rows: readonly RowRun[], options: RunRowsOptions): Promise<void> {
  const { workers, failedLast = new Set(), onTiming, explain } = options;
  const open = rows.filter((row) => !row.isDone);
  const fresh = [...open.filter((row) => failedLast.has(row)), ...open.filter((row) => !failedLast.has(row))];
  const ended: RowRun[] = [];
  const begun: RowRun[] = [];
  let isOver = false;
  /** @returns false if nothing is left to do. */
  const takeTurn = async (): Promise<boolean> => {
    if (isOver) return false;
    const unexplained = fresh.length === 0 ? ended.shift() : undefined;
    if (unexplained !== undefined) {
      await explain?.(unexplained);
      return true;
    }
    const urgent = begun.findIndex((row) => row.planned.isStorm === true || failedLast.has(row));
    const isFirstTiming = urgent < 0 && fresh.length > 0;
    const row = urgent < 0 ? (fresh.shift() ?? begun.shift()) : begun.splice(urgent, 1)[0];
    if (row === undefined || !(await row.runNext())) return false;
    if (onTiming?.(row) === false) isOver = true;
    if (row.isDone) ended.push(row);
    else if (isFirstTiming) begun.push(row);
    else begun.unshift(row);
    return true;
  };
  const work = async (): Promise<void> => {
    while (await takeTurn());
  };
  await Promise.all(Array.from({ length: workers }, work));
}
