// Reduces a failing scenario in the stages of `SHRINK_STAGES`, for as long as it fails in the same way. The progress is plain data, so
// shrinking can take turns with a search. The first stage decides which faults the failure needs, which a finding stores as `found.needs`.
import { isDeepStrictEqual } from "node:util";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { hashText } from "../../data/hash.ts";
import { isRepetition, withoutFaults, type Reducer } from "./candidates.ts";
import { aimAlone, aimAtRecovery, aimPairs, dropShifting, keepOneSite, weakenFaults } from "./change-faults.ts";
import type { Course } from "./course.ts";
import { shrinkLosses } from "./losses.ts";
import { countRunsWithout, describeLostTrial, followRenames, type LostTrial } from "./necessity.ts";
import { reduceStorm, reduceUntimedFaults, removeParts, type TrialOptions, type Trials } from "./reduce-faults.ts";
import { cutTail, dropExpects, dropRules, dropSurroundings } from "./surroundings.ts";

/** Result of a candidate's run. */
export interface CandidateFailure {
  /** Equal for runs that fail in the same way. */
  readonly fingerprint: string;
  /** When the failure was seen, µs; the end of the run where it is only seen then. */
  readonly time: number;
}

export interface Attempt extends Pick<TrialOptions, "deadline"> {
  /** True if the candidate has less load or fewer nodes, so that its run must not end at the violation. */
  readonly isWhole: boolean;
}

interface ShrinkOptions {
  /** The scenario that fails, its faults with their ids. */
  readonly input: ScenarioInput;
  /** Failure to preserve. */
  readonly target: CandidateFailure;
  /** Runs a candidate. */
  attempt(input: ScenarioInput, attempt: Attempt): Promise<CandidateFailure | "passes" | "invalid">;
  /** False once the trials have simulated all the events that they may. */
  readonly hasEventsLeft?: () => boolean;
  /** Runs at most, without those of an earlier call; default 500. */
  readonly runsMax?: number;
  /** The last stage; default `polish`. */
  readonly goal?: ShrinkStage | undefined;
  /** Of the earlier call whose result `input` is. */
  readonly progress?: ShrinkProgress | undefined;
  /** True if no node may go. */
  readonly keepsNodes?: boolean;
  /** Patterns of the calls in a run without faults, to which a fault may move. */
  readonly sites?: readonly string[];
  /** Returns the paths that power losses have damaged in the run of the smallest scenario so far. */
  readonly listLostPaths?: () => readonly string[];
  /** Returns the course of that run. */
  readonly findCourse?: () => Course;
  /** True if the faults belong to times and leaders, and not to the calls of single requests. It needs the course. */
  readonly isTimed?: boolean;
  /** See {@link Trials.written}. */
  readonly written?: readonly string[] | undefined;
  readonly signal?: AbortSignal;
  onStep?(step: ShrinkStep, kept: ScenarioInput): void;
}

/** A candidate that fails as the whole did. */
export interface ShrinkStep {
  readonly runs: number;
  readonly faults: number;
  readonly what: string;
}

export interface Shrunk {
  readonly input: ScenarioInput;
  readonly runs: number;
  /** True if no fault can be removed; false if the run limit was reached or the user interrupted. */
  readonly isMinimal: boolean;
  /** Ids of the remaining faults without which the failure disappeared. Empty until the stage `cause` has finished. */
  readonly needs: readonly string[];
  /** For each fault that was left out, the number of those runs. The failure vanished in all of them. */
  readonly runsWithout: Readonly<Record<string, number>>;
  readonly progress: ShrinkProgress;
}

/**
 * `cause`: removes faults, until the failure has vanished without each of the others.
 * `polish`: weaker faults, a shorter load, and fewer clients and nodes.
 */
export const SHRINK_STAGES = ["cause", "polish"] as const;
export type ShrinkStage = (typeof SHRINK_STAGES)[number];

/** All that the trials so far have shown. Plain data, so that another process can go on from it. */
export interface ShrinkProgress {
  readonly runs: number;
  readonly finished: readonly ShrinkStage[];
  /** True if the number of equal faults is the cause. */
  readonly isCounted: boolean;
  /** The hashes of the candidates that were rejected. */
  readonly refused: readonly (readonly [string, Refusal])[];
  readonly lost: readonly LostTrial[];
}

/** `lost` if the candidate ran to its end. */
type Refusal = "lost" | "invalid";

const RUNS_MAX = 500;

/**
 * Shrinks a failing scenario while its failure signature stays the same: fewer faults, then less of everything else.
 */
export async function shrink(options: ShrinkOptions): Promise<Shrunk> {
  const shrinker = new Shrinker(options);
  try {
    await shrinker.shrinkUntil(options.goal ?? "polish");
  } catch (error) {
    if (!(error instanceof NoMoreRuns)) throw error;
  }
  const { best, runs, runsWithout, progress } = shrinker;
  const needs = progress.finished.includes("cause") ? Object.keys(runsWithout) : [];
  const isMinimal = progress.finished.includes("polish");
  return { input: best, runs, isMinimal, needs, runsWithout, progress };
}

/** Thrown to end the search. */
class NoMoreRuns extends Error {}

const NO_PROGRESS: ShrinkProgress = {
  runs: 0,
  finished: [],
  isCounted: false,
  refused: [],
  lost: [],
};

/** Faults that depend on no other one need none. */
const NO_COURSE = { run: { faults: [], endTime: 0 } } as unknown as Course;

function hashCandidate(candidate: ScenarioInput): string {
  return hashText(JSON.stringify(candidate)).join();
}

function isAnyFaultChecked({ faults = [], checks, expect }: ScenarioInput): boolean {
  const text = JSON.stringify([checks, expect]);
  return faults.some(({ id }) => id !== undefined && text.includes(`${id}.`));
}

class Shrinker implements Reducer {
  best: ScenarioInput;
  runs: number;
  failedAt: number;
  #isCounted: boolean;
  /** True while the candidates lose load or nodes. */
  #runsWhole = false;
  readonly #options: ShrinkOptions;
  readonly #runsMax: number;
  readonly #finished: ShrinkStage[];
  /** Later passes would try most of these again. */
  readonly #refused: Map<string, Refusal>;
  #lost: LostTrial[];

  constructor(options: ShrinkOptions) {
    const { input, target, progress = NO_PROGRESS, runsMax = RUNS_MAX } = options;
    this.#options = options;
    this.best = input;
    this.failedAt = target.time;
    this.runs = progress.runs;
    this.#runsMax = progress.runs + runsMax;
    this.#finished = [...progress.finished];
    this.#isCounted = progress.isCounted;
    this.#refused = new Map(progress.refused);
    this.#lost = [...progress.lost];
  }

  get progress(): ShrinkProgress {
    return {
      runs: this.runs,
      finished: this.#finished,
      isCounted: this.#isCounted,
      refused: [...this.#refused],
      lost: this.#lost,
    };
  }

  get runsWithout(): Record<string, number> {
    return countRunsWithout(this.best.faults ?? [], this.#lost);
  }

  async shrinkUntil(goal: ShrinkStage): Promise<void> {
    const stages = { cause: () => this.#findCause(), polish: () => this.#polish() };
    for (const stage of SHRINK_STAGES.slice(0, SHRINK_STAGES.indexOf(goal) + 1)) {
      if (this.#finished.includes(stage)) continue;
      await stages[stage]();
      // An interrupted run proves nothing.
      if (this.#isAborted()) return;
      this.#finished.push(stage);
    }
  }

  async #findCause(): Promise<void> {
    const { isTimed = false } = this.#options;
    // Cheap reductions come first: fewer faults and a shorter run make every later step faster.
    if (!isTimed) await cutTail(this);
    // The checks of a storm stay as they are, unless one names a fault, which could then never go.
    if (!isTimed || isAnyFaultChecked(this.best)) await this.#dropChecks();
    this.#isCounted = await keepOneSite(this);
    if (!this.#isCounted) await (isTimed ? reduceStorm : reduceUntimedFaults)(this.#trials);
  }

  async #dropChecks(): Promise<void> {
    await dropExpects(this);
    await dropRules(this);
  }

  async #polish(): Promise<void> {
    if (this.#options.isTimed === true) await this.#dropChecks();
    let before = "";
    while (before !== JSON.stringify(this.best)) {
      before = JSON.stringify(this.best);
      if (!this.#isCounted && this.#options.isTimed !== true) await removeParts(this.#trials);
      if (!isRepetition(this.best)) {
        await dropShifting(this);
        await aimAtRecovery(this, this.#options.sites ?? []);
        await aimAlone(this);
        await aimPairs(this);
      }
      await cutTail(this);
      if (!isRepetition(this.best)) await weakenFaults(this);
      this.#runsWhole = true;
      await dropSurroundings(this, this.#options);
      this.#runsWhole = false;
    }
    // Last, because every other step changes what is unsynced.
    await shrinkLosses(this.best, this.#options.listLostPaths?.() ?? [], (fewer) =>
      this.tryChanged(fewer, "a smaller loss"),
    );
  }

  tryChanged(candidate: ScenarioInput, what: string, isCheckedWithoutFaults = false): Promise<boolean> {
    return this.#tryChanged(candidate, what, { isCheckedWithoutFaults });
  }

  async #tryChanged(candidate: ScenarioInput, what: string, options: TrialOptions): Promise<boolean> {
    const { isCheckedWithoutFaults = false } = options;
    const outcome = await this.#run(candidate, options);
    if (outcome === undefined) return false;
    // A failure that needed faults, and now occurs without them, is another one: a part that the programs need is missing.
    const faultless = withoutFaults(candidate);
    const hasFaults = faultless.faults?.length !== candidate.faults?.length;
    if (isCheckedWithoutFaults && hasFaults && (await this.#run(faultless)) !== undefined) return false;
    this.#lost = followRenames(this.#lost, { before: this.best.faults ?? [], after: candidate.faults ?? [] });
    this.best = candidate;
    this.failedAt = outcome.time;
    this.#options.onStep?.({ runs: this.runs, faults: candidate.faults?.length ?? 0, what }, candidate);
    return true;
  }

  /** @returns `undefined` unless the candidate fails in the same way. */
  async #run(candidate: ScenarioInput, { deadline }: TrialOptions = {}): Promise<CandidateFailure | undefined> {
    const hash = hashCandidate(candidate);
    if (this.#refused.has(hash)) return undefined;
    if (!this.#hasBudget() || this.#isAborted()) throw new NoMoreRuns();
    const outcome = await this.#options.attempt(candidate, { isWhole: this.#runsWhole, deadline });
    if (outcome !== "invalid") this.runs++;
    if (typeof outcome === "object" && outcome.fingerprint === this.#options.target.fingerprint) return outcome;
    // An interrupted run proves nothing.
    if (!this.#isAborted()) this.#refused.set(hash, outcome === "invalid" ? "invalid" : "lost");
    return undefined;
  }

  /** Tries a candidate that lacks some faults, and keeps what its run shows about those. */
  async #tryFewer(candidate: ScenarioInput, what: string, options: TrialOptions = {}): Promise<boolean> {
    const hash = hashCandidate(candidate);
    const trial = describeLostTrial(this.best.faults ?? [], candidate.faults ?? []);
    // A candidate that has run for another purpose, such as the one without faults, is still evidence. It counts once.
    if (this.#refused.has(hash) && this.#lost.some((lost) => isDeepStrictEqual(lost, trial))) return false;
    const isKept = await this.#tryChanged(candidate, what, options);
    // The earlier trials of a storm had other times, and say nothing about this run.
    if (isKept && this.#options.isTimed === true) this.#lost = [];
    if (this.#refused.get(hash) === "lost") this.#lost.push(trial);
    return isKept;
  }

  get #trials(): Trials {
    const { findCourse = () => NO_COURSE, written = [] } = this.#options;
    return {
      written,
      current: () => ({ input: this.best, course: findCourse() }),
      tryChanged: (candidate, what) => this.tryChanged(candidate, what),
      tryFewer: (candidate, what, options) => this.#tryFewer(candidate, what, options),
      fails: async (candidate, options) => (await this.#run(candidate, options)) !== undefined,
      hasBudget: () => this.#hasBudget(),
    };
  }

  #hasBudget(): boolean {
    return this.runs < this.#runsMax && this.#options.hasEventsLeft?.() !== false;
  }

  #isAborted(): boolean {
    return this.#options.signal?.aborted === true;
  }
}
