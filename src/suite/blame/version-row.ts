// One row of a suite on one version of the project. It keeps its timings, so no question is simulated twice.
import { hasPassed } from "../../examine/without.ts";
import { quoteFailure } from "../incidents/incident-base.ts";
import { WRITTEN_ROW } from "../../lab/scenario/suite-schema.ts";
import type { SuitePlan } from "../plan-suite.ts";
import type { AnswerOf, DoJob, JobOf, PlayedTiming, TimingJob } from "../suite-jobs.ts";
import type { TimingOutcome } from "../suite.ts";
import { BrokenVersion } from "./versions.ts";

/** As {@link DoJob}, but it throws after an interruption, and {@link BrokenVersion} if the version cannot run. */
export type DoVersionJob = <Type extends Parameters<DoJob>[0]>(type: Type, job: JobOf<Type>) => Promise<AnswerOf<Type>>;

export type RowJob = Pick<TimingJob, "row" | "known" | "confirmed" | "confirmedCounts">;

export class VersionRow {
  readonly doJob: DoVersionJob;
  readonly #job: RowJob;
  readonly #played: (PlayedTiming | undefined)[];
  readonly #replayed = new Map<PlayedTiming, TimingOutcome>();
  #plan: SuitePlan | undefined;

  /** @param done  What the command has already run, for the version of the working tree. */
  constructor(doJob: DoVersionJob, job: RowJob, done?: { plan: SuitePlan; played: readonly PlayedTiming[] }) {
    this.doJob = doJob;
    this.#job = job;
    this.#plan = done?.plan;
    this.#played = [...(done?.played ?? [])];
  }

  get outcomes(): TimingOutcome[] {
    return this.#played.flatMap((played) => played?.outcome ?? []);
  }

  /** The files that its timings have loaded. */
  get files(): string[] {
    return [...new Set(this.#played.flatMap((played) => Object.keys(played?.identity.files ?? {})))];
  }

  /** Aims the incident at the work of this version. @param timing  From 1. */
  async play(timing: number): Promise<PlayedTiming> {
    const { name } = this.#job.row;
    const { rows, survey, faultless } = (this.#plan ??= await this.doJob("plan", {
      hasIncidents: name !== WRITTEN_ROW,
    }));
    if (faultless !== undefined && !hasPassed(faultless))
      throw new BrokenVersion(`does not pass without faults: ${quoteFailure(faultless)}`);
    if (!rows.some((row) => row.name === name && row.timings > 0)) throw new BrokenVersion(`has no row "${name}"`);
    return (this.#played[timing - 1] ??= await this.doJob("timing", { ...this.#job, timing, survey }));
  }

  /** @param onTiming  Called before each timing, with its number. */
  async playAll(count: number, onTiming?: (timing: number) => void): Promise<TimingOutcome[]> {
    const outcomes: TimingOutcome[] = [];
    for (let timing = 1; timing <= count; timing++) {
      onTiming?.(timing);
      outcomes.push((await this.play(timing)).outcome);
    }
    return outcomes;
  }

  /** Runs the faults of another version's timing as they were. That saves the runs which aim an incident. */
  async replay(played: PlayedTiming): Promise<TimingOutcome> {
    const job = { ...this.#job, written: played.written, seed: played.outcome.seed };
    const outcome = this.#replayed.get(played) ?? (await this.doJob("replay", job));
    this.#replayed.set(played, outcome);
    return outcome;
  }
}
