// Runs the timings of rows. Those of one row follow each other and depend on nothing else, so any number of workers, any shard and any
// choice of rows give a row the same result.
import type { ScenarioInput } from "../lab/scenario/model.ts";
import type { Survey } from "../runner/survey/survey.ts";
import { countNeededTimings, judgeRow, type RowContext } from "./judge-row.ts";
import type { DoJob, ExplainedTiming, PlayedTiming, TimelineJob } from "./suite-jobs.ts";
import type { PlannedRow, RowResult, TimingOutcome } from "./suite.ts";

export interface RowSettings extends RowContext, Pick<TimelineJob, "output"> {
  readonly survey: Survey | undefined;
  readonly doJob: DoJob;
}

export class RowRun {
  readonly outcomes: TimingOutcome[] = [];
  /** The worst timing of a row that does not pass. */
  explained: ExplainedTiming | undefined;
  firstResult: PlayedTiming["result"];
  readonly planned: PlannedRow;
  /** The number of timings to run, which grows if a narrow result must be confirmed. */
  needed: number;
  readonly #settings: RowSettings;
  /** By seed, until the row has ended. */
  readonly #written = new Map<string, ScenarioInput>();

  constructor(planned: PlannedRow, settings: RowSettings) {
    this.planned = planned;
    this.needed = planned.timings;
    this.#settings = settings;
  }

  get isDone(): boolean {
    return this.outcomes.length >= this.needed;
  }

  judge(): RowResult {
    const row = judgeRow(this.planned, this.outcomes, this.#settings);
    return { ...row, report: this.explained?.result.seed === row.worst?.seed ? this.explained?.report : undefined };
  }

  /** @returns false after an interruption. */
  async runNext(): Promise<boolean> {
    const { doJob, survey, accepted } = this.#settings;
    const known = [...new Set([...(accepted?.values() ?? [])].flatMap(({ fails }) => fails))];
    const confirmed = this.outcomes.flatMap(({ failures }) => failures);
    const played = await doJob("timing", {
      row: this.planned,
      timing: this.outcomes.length + 1,
      survey,
      known,
      confirmed,
    });
    if (played === undefined) return false;
    this.firstResult ??= played.result;
    this.outcomes.push(played.outcome);
    this.#written.set(played.outcome.seed, played.written);
    this.needed = countNeededTimings(this.planned, this.outcomes, this.#settings);
    return true;
  }

  /** Writes the timeline of a row that has failed, as soon as that is certain. */
  async explain(): Promise<void> {
    const { doJob, output } = this.#settings;
    const { worst, exitCode, verdict, change, title, differences } = this.judge();
    const written = worst && this.#written.get(worst.seed);
    if (this.isDone) this.#written.clear();
    const isWanted = exitCode !== 0 && (verdict === "failed" || change === "worse");
    if (worst === undefined || written === undefined || !isWanted || this.explained?.result.seed === worst.seed) return;
    // A later timing may be worse still.
    if (this.explained !== undefined && !this.isDone) return;
    const about = change === "worse" ? `"${title}" is worse than accepted: ${differences.join("; ")}` : title;
    this.explained = await doJob("timeline", { written: { ...written, about }, seed: worst.seed, output });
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
