// Runs the timings of rows. The timings of one row follow each other and depend on no other row, so any number of workers,
// any shard and any choice of rows give a row the same result.
import type { Survey } from "../runner/survey/survey.ts";
import { countNeededTimings, judgeRow, type RowContext } from "./judge-row.ts";
import type { DoJob, PlayedTiming } from "./suite-jobs.ts";
import type { ExplainedTiming, TimelineJob } from "./timeline-jobs.ts";
import type { PlannedRow, RowResult, TimingOutcome } from "./suite.ts";
import type { Blame, Regression } from "../trace/regression.ts";
import { listGrownCounts } from "./causes.ts";
import { judgeSample, listSampledTimings } from "./sample-row.ts";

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
  firstResult: PlayedTiming["result"];
  readonly planned: PlannedRow;
  /** The number of timings to run, which grows if a narrow result must be confirmed. */
  needed: number;
  readonly #settings: RowSettings;
  /** The timings of its sample; empty if it runs all timings. */
  #sampled: readonly number[];
  #bySample: RowResult | undefined;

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

  /** The ids of the failures that any row has accepted. */
  get known(): string[] {
    return [...new Set([...(this.#settings.accepted?.values() ?? [])].flatMap(({ fails }) => fails))];
  }

  get isDone(): boolean {
    return this.outcomes.length >= this.needed;
  }

  judge(): RowResult {
    const row = this.#bySample ?? judgeRow(this.planned, this.outcomes, this.#settings);
    return { ...row, report: this.explained?.result.seed === row.worst?.seed ? this.explained?.report : undefined };
  }

  /** @returns false after an interruption. */
  async runNext(): Promise<boolean> {
    const { doJob, survey, accepted } = this.#settings;
    const confirmed = this.outcomes.flatMap(({ failures }) => failures);
    const startedAtMs = performance.now();
    const played = await doJob("timing", {
      row: this.planned,
      timing: this.#sampled[this.played.length] ?? this.played.length + 1,
      survey,
      known: this.known,
      isAccepted: accepted?.has(this.planned.name) === true,
      confirmed,
    });
    if (played === undefined) return false;
    this.firstResult ??= played.result;
    this.played.push(played);
    this.wallTimesMs.push(performance.now() - startedAtMs);
    if (this.#sampled.length > 0) this.#reviewSample();
    else this.needed = countNeededTimings(this.planned, this.outcomes, this.#settings);
    return true;
  }

  /** A row that its sample does not clear goes on from timing 2, and so gets the same result as without `--quick`. */
  #reviewSample(): void {
    this.#bySample = judgeSample(this.planned, this.outcomes, this.#settings);
    if (this.#bySample !== undefined) return;
    this.#sampled = [];
    this.played.splice(1);
    this.needed = this.planned.timings;
  }

  /** Writes the timeline of a row that has failed, as soon as that is certain. */
  async explain(): Promise<void> {
    const { worst, exitCode, verdict, change, worseFailures } = this.judge();
    // Rows that only cost more share one page, once all rows have run.
    const isWanted = exitCode !== 0 && verdict === "failed" && (change !== "worse" || worseFailures !== undefined);
    if (!isWanted || this.explained?.result.seed === worst?.seed) return;
    // A later timing may be worse still.
    if (this.explained === undefined || this.isDone) await this.writeTimeline();
  }

  async writeTimeline(regression?: Regression): Promise<void> {
    const { doJob, output } = this.#settings;
    const row = this.judge();
    const { worst, change, title, differences } = row;
    const written = worst && this.played[worst.timing - 1]?.written;
    if (worst === undefined || written === undefined) return;
    const check = regression && listGrownCounts(row)[0]?.check;
    // Without a page, a run that breaks no rule has nothing to add.
    if (regression !== undefined && check === undefined && output === undefined) return;
    const about = change === "worse" ? `"${title}" is worse than accepted: ${differences.join("; ")}` : title;
    const job = { written: { ...written, about }, seed: worst.seed, output, regression, check };
    this.explained = await doJob("timeline", job);
  }
}

export interface RunRowsOptions {
  readonly workers: number;
  /** Called after each timing. @returns false to start no further one. */
  readonly onTiming?: (row: RowRun) => boolean;
}

/**
 * The first timing of every row comes first, since most failures show there. Their timelines come next, because each takes several
 * runs, and would hold up the table.
 */
export async function runRows(rows: readonly RowRun[], { workers, onTiming }: RunRowsOptions): Promise<void> {
  const fresh = rows.filter((row) => !row.isDone);
  const unexplained: RowRun[] = [];
  const begun: RowRun[] = [];
  let isOver = false;
  /** @returns false if nothing is left to do. */
  const takeTurn = async (): Promise<boolean> => {
    const waiting = isOver || fresh.length === 0 ? unexplained.shift() : undefined;
    if (waiting !== undefined) {
      await waiting.explain();
      if (!waiting.isDone) begun.push(waiting);
      return true;
    }
    const row = isOver ? undefined : (fresh.shift() ?? begun.shift());
    if (row === undefined) return false;
    if (!(await row.runNext())) return false;
    if (onTiming?.(row) === false) isOver = true;
    if (row.outcomes.length === 1) unexplained.push(row);
    else {
      await row.explain();
      if (!row.isDone) begun.unshift(row);
    }
    return true;
  };
  const work = async (): Promise<void> => {
    while (await takeTurn());
  };
  await Promise.all(Array.from({ length: workers }, work));
}
