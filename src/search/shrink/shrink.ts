// Reduces a failing scenario in the stages of `SHRINK_STAGES`, for as long as it fails in the same way. The progress is plain data, so
// shrinking can take turns with a search. `necessity.ts` decides which faults the failure needs, which a finding stores as `found.needs`.
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { hashText } from "../../data/hash.ts";
import { isRepetition, withoutFaults, type Reducer } from "./candidates.ts";
import { aimAlone, aimAtRecovery, aimPairs, dropShifting, keepOneSite, weakenFaults } from "./change-faults.ts";
import type { Evidence } from "./evidence.ts";
import { shrinkLosses } from "./losses.ts";
import { countRunsWithout, describeLostTrial, listNeeded, type LostTrial } from "./necessity.ts";
import { reduceFaults, removeParts, retryFaults, type Trials } from "./reduce-faults.ts";
import { cutTail, dropExpects, dropRules, dropSurroundings } from "./surroundings.ts";

/** Result of a candidate's run. */
export interface CandidateFailure {
  /** Equal for runs that fail in the same way. */
  readonly fingerprint: string;
  /** When the failure was seen, µs; the end of the run where it is only seen then. */
  readonly time: number;
}

interface ShrinkOptions {
  /** The scenario that fails, its faults with their ids. */
  readonly input: ScenarioInput;
  /** Failure to preserve. */
  readonly target: CandidateFailure;
  /** Runs a candidate. @param isWhole  True if it has less load or fewer nodes, so that its run must not end at the violation. */
  attempt(input: ScenarioInput, isWhole: boolean): Promise<CandidateFailure | "passes" | "invalid">;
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
  /** Returns the evidence from the run of the smallest scenario so far. */
  readonly findEvidence?: () => Evidence;
  /** See {@link Trials.isTimed}. It needs the evidence. */
  readonly isTimed?: boolean;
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
  /** Ids of the remaining faults without which the failure disappeared. */
  readonly needs: readonly string[];
  /** For each fault that was left out, the number of those runs. The failure vanished in all of them. */
  readonly runsWithout: Readonly<Record<string, number>>;
  readonly progress: ShrinkProgress;
}

/**
 * `cause`: removes faults, until the failure has vanished without each of the others.
 * `retry`: tries those of a cluster again with other timings, because one run may have lost the failure by chance.
 * `polish`: weaker faults, a shorter load, and fewer clients and nodes.
 */
export const SHRINK_STAGES = ["cause", "retry", "polish"] as const;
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
  /** The trials of a cluster with another timing in which the failure stayed. */
  readonly shifts: number;
  /** True if it has vanished although only the timing changed. */
  readonly isFragile: boolean;
}

/** `lost` if the candidate ran to its end. */
type Refusal = "lost" | "invalid";

const RUNS_MAX = 500;
/** A failure that has survived so many changes of its timing is taken not to vanish by chance. */
const SHIFTS_MIN = 2;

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
  const isSteady = options.isTimed !== true || (progress.shifts >= SHIFTS_MIN && !progress.isFragile);
  const needs = listNeeded(best.faults ?? [], { runsWithout, isSteady });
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
  shifts: 0,
  isFragile: false,
};

/** Faults that depend on no other one need none. */
const NO_EVIDENCE = { run: { faults: [], endTime: 0 } } as unknown as Evidence;

function hashCandidate(candidate: ScenarioInput): string {
  return hashText(JSON.stringify(candidate)).join();
}

class Shrinker implements Reducer {
  best: ScenarioInput;
  runs: number;
  failedAt: number;
  #isCounted: boolean;
  #shifts: number;
  #isFragile: boolean;
  /** True while the candidates lose load or nodes. */
  #runsWhole = false;
  readonly #options: ShrinkOptions;
  readonly #runsMax: number;
  readonly #finished: ShrinkStage[];
  /** Later passes would try most of these again. */
  readonly #refused: Map<string, Refusal>;
  readonly #lost: LostTrial[];

  constructor(options: ShrinkOptions) {
    const { input, target, progress = NO_PROGRESS, runsMax = RUNS_MAX } = options;
    this.#options = options;
    this.best = input;
    this.failedAt = target.time;
    this.runs = progress.runs;
    this.#runsMax = progress.runs + runsMax;
    this.#finished = [...progress.finished];
    this.#isCounted = progress.isCounted;
    this.#shifts = progress.shifts;
    this.#isFragile = progress.isFragile;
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
      shifts: this.#shifts,
      isFragile: this.#isFragile,
    };
  }

  get runsWithout(): Record<string, number> {
    return countRunsWithout(this.best.faults ?? [], this.#lost);
  }

  async shrinkUntil(goal: ShrinkStage): Promise<void> {
    const stages = { cause: () => this.#findCause(), retry: () => this.#retry(), polish: () => this.#polish() };
    for (const stage of SHRINK_STAGES.slice(0, SHRINK_STAGES.indexOf(goal) + 1)) {
      if (this.#finished.includes(stage)) continue;
      await stages[stage]();
      // An interrupted run proves nothing.
      if (this.#isAborted()) return;
      this.#finished.push(stage);
    }
  }

  async #findCause(): Promise<void> {
    // Cheap reductions come first: fewer faults and a shorter run make every later step faster.
    await cutTail(this);
    await dropExpects(this);
    await dropRules(this);
    this.#isCounted = await keepOneSite(this);
    if (!this.#isCounted) await reduceFaults(this.#trials);
  }

  async #retry(): Promise<void> {
    if (this.#options.isTimed === true && !this.#isCounted) await retryFaults(this.#trials);
  }

  async #polish(): Promise<void> {
    let before = "";
    while (before !== JSON.stringify(this.best)) {
      before = JSON.stringify(this.best);
      if (!this.#isCounted) await removeParts(this.#trials);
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

  async tryChanged(candidate: ScenarioInput, what: string, isCheckedWithoutFaults = false): Promise<boolean> {
    const outcome = await this.#run(candidate);
    if (outcome === undefined) return false;
    // A failure that needed faults, and now occurs without them, is another one: a part that the programs need is missing.
    const faultless = withoutFaults(candidate);
    const hasFaults = faultless.faults?.length !== candidate.faults?.length;
    if (isCheckedWithoutFaults && hasFaults && (await this.#run(faultless)) !== undefined) return false;
    this.best = candidate;
    this.failedAt = outcome.time;
    this.#options.onStep?.({ runs: this.runs, faults: candidate.faults?.length ?? 0, what }, candidate);
    return true;
  }

  /** @returns `undefined` unless the candidate fails in the same way. */
  async #run(candidate: ScenarioInput): Promise<CandidateFailure | undefined> {
    const hash = hashCandidate(candidate);
    if (this.#refused.has(hash)) return undefined;
    if (this.runs >= this.#runsMax || this.#isAborted()) throw new NoMoreRuns();
    const outcome = await this.#options.attempt(candidate, this.#runsWhole);
    if (outcome !== "invalid") this.runs++;
    if (typeof outcome === "object" && outcome.fingerprint === this.#options.target.fingerprint) return outcome;
    // An interrupted run proves nothing.
    if (!this.#isAborted()) this.#refused.set(hash, outcome === "invalid" ? "invalid" : "lost");
    return undefined;
  }

  /** Tries a candidate that lacks some faults, and keeps what its run shows about those. */
  async #tryFewer(candidate: ScenarioInput, what: string): Promise<boolean> {
    const hash = hashCandidate(candidate);
    if (this.#refused.has(hash)) return false;
    const { faults = [] } = this.best;
    const trial = describeLostTrial(faults, candidate.faults ?? []);
    const evidence = this.#options.isTimed === true ? this.#options.findEvidence?.() : undefined;
    const isShifting = (fault: FaultInput): boolean =>
      trial.lacked.includes(fault.id ?? "") &&
      evidence?.of(fault).hadEffect === true &&
      evidence.of(fault).from < this.failedAt;
    const isShifted = faults.some(isShifting);
    const isKept = await this.tryChanged(candidate, what);
    if (isKept && isShifted) this.#shifts++;
    if (this.#refused.get(hash) === "lost") this.#lost.push(trial);
    return isKept;
  }

  get #trials(): Trials {
    const { findEvidence = () => NO_EVIDENCE, isTimed = false } = this.#options;
    return {
      isTimed,
      current: () => ({ input: this.best, evidence: findEvidence() }),
      tryChanged: (candidate, what) => this.tryChanged(candidate, what),
      tryFewer: (candidate, what) => this.#tryFewer(candidate, what),
      tryShifted: async (candidate) => {
        if ((await this.#run(candidate)) !== undefined) this.#shifts++;
        else this.#isFragile ||= this.#refused.get(hashCandidate(candidate)) === "lost";
        return !this.#isFragile;
      },
      isTried: ({ id = "" }) => Object.hasOwn(this.runsWithout, id),
    };
  }

  #isAborted(): boolean {
    return this.#options.signal?.aborted === true;
  }
}
