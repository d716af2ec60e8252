import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import type { Plain } from "../../trace/plain.ts";
import { formatDuration, parseDuration } from "../../trace/units.ts";
import { isStartOrder } from "../../runner/plans/generate-plan.ts";
import { isStateRule } from "../../lab/scenario/check-schema.ts";
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { UNTIL } from "../../lab/scenario/timeline.ts";
import { hashText } from "../../trace/hash.ts";
import { reduceClusterFaults, retryClusterFaults, type Trials } from "./cluster-faults.ts";
import { countRunsWithout, describeLostTrial, listNeeded, type LostTrial } from "./necessity.ts";
import type { Evidence } from "./evidence.ts";
import { ddmin } from "./ddmin.ts";
import { shrinkLosses } from "./losses.ts";
import { listShorterDurations, listWeakerFaults, withCallShifted } from "./weaken.ts";
import { groupBy } from "../../trace/maps.ts";
import {
  atNthCall,
  endingAt,
  HISTORY_MIN,
  isRepetition,
  listSmallerCounts,
  nameRepeatable,
  REPEATS_MIN,
  withFaults,
  withOnlyFaults,
  withoutFaults,
  withoutKey,
} from "./candidates.ts";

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
  /** Present for a cluster. Returns the evidence from the run of the smallest scenario so far. */
  readonly findEvidence?: () => Evidence;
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
/** The shortest load, µs. */
const LOAD_MIN = 10_000;
const CALLS_TRIED = 8;
const FAULTS_TRIED = 5;
/** Numbers of the calls at which a pair of faults is tried. The second fault often hits the retry that the first one causes. */
const FIRST_CALLS = [
  [1, 2],
  [1, 1],
  [2, 1],
];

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
  // The faults of a service follow its calls, so the removal of one does not move the others.
  const isSteady = options.findEvidence === undefined || (progress.shifts >= SHIFTS_MIN && !progress.isFragile);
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

function hashCandidate(candidate: ScenarioInput): string {
  return hashText(JSON.stringify(candidate)).join();
}

class Shrinker {
  best: ScenarioInput;
  runs: number;
  #time: number;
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
    this.#time = target.time;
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
    await this.#cutTail();
    await this.#dropExpects();
    await this.#dropRules();
    this.#isCounted = await this.#keepOneSite();
    if (this.#isCounted) return;
    const trials = this.#openClusterTrials();
    await (trials === undefined ? this.#dropFaults() : reduceClusterFaults(trials));
  }

  async #retry(): Promise<void> {
    const trials = this.#openClusterTrials();
    if (trials !== undefined && !this.#isCounted) await retryClusterFaults(trials);
  }

  async #polish(): Promise<void> {
    let before = "";
    while (before !== JSON.stringify(this.best)) {
      before = JSON.stringify(this.best);
      if (!this.#isCounted) await this.#dropFaults();
      if (!isRepetition(this.best)) {
        await this.#dropShifting();
        await this.#aimAtRecovery();
        await this.#aimAlone();
        await this.#aimPairs();
      }
      await this.#cutTail();
      if (!isRepetition(this.best)) await this.#weakenFaults();
      this.#runsWhole = true;
      await this.#dropSurroundings();
      this.#runsWhole = false;
    }
    // Last, because every other step changes what is unsynced.
    await shrinkLosses(this.best, this.#options.listLostPaths?.() ?? [], (fewer) => this.#try(fewer, "a smaller loss"));
  }

  /** Runs a candidate and keeps it if it fails in the same way. */
  async #try(candidate: ScenarioInput, what: string, isCheckedWithoutFaults = false): Promise<boolean> {
    const outcome = await this.#run(candidate);
    if (outcome === undefined) return false;
    // A failure that needed faults, and now occurs without them, is another one: a part that the programs need is missing.
    const faultless = withoutFaults(candidate);
    const hasFaults = faultless.faults?.length !== candidate.faults?.length;
    if (isCheckedWithoutFaults && hasFaults && (await this.#run(faultless)) !== undefined) return false;
    this.best = candidate;
    this.#time = outcome.time;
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
    const evidence = this.#options.findEvidence?.();
    const isShifting = (fault: FaultInput): boolean =>
      trial.lacked.includes(fault.id ?? "") &&
      evidence?.of(fault).hadEffect === true &&
      evidence.of(fault).from < this.#time;
    const isShifted = faults.some(isShifting);
    const isKept = await this.#try(candidate, what);
    if (isKept && isShifted) this.#shifts++;
    if (this.#refused.get(hash) === "lost") this.#lost.push(trial);
    return isKept;
  }

  /** @returns `undefined` for a service. */
  #openClusterTrials(): Trials | undefined {
    const { findEvidence } = this.#options;
    return (
      findEvidence && {
        current: () => ({ input: this.best, evidence: findEvidence() }),
        tryChanged: (candidate, what) => this.#try(candidate, what),
        tryFewer: (candidate, what) => this.#tryFewer(candidate, what),
        tryShifted: async (candidate) => {
          if ((await this.#run(candidate)) !== undefined) this.#shifts++;
          else this.#isFragile ||= this.#refused.get(hashCandidate(candidate)) === "lost";
          return !this.#isFragile;
        },
        isTried: ({ id = "" }) => Object.hasOwn(this.runsWithout, id),
      }
    );
  }

  #isAborted(): boolean {
    return this.#options.signal?.aborted === true;
  }

  async #dropFaults(): Promise<void> {
    const faults = (this.best.faults ?? []).filter((fault) => !isStartOrder(fault));
    if (faults.length === 0 || (await this.#tryFewer(withoutFaults(this.best), "no fault"))) return;
    await ddmin(faults, (kept) => {
      if (kept.length === 0) return Promise.resolve(false);
      const all = (this.best.faults ?? []).filter((fault) => isStartOrder(fault) || kept.includes(fault));
      return this.#tryFewer(withFaults(this.best, all), `faults ${all.map(({ id }) => id ?? "?").join(", ")}`);
    });
  }

  /** A leak needs many equal faults at one site. Tries those of each site alone, and then only the first of them. @returns true if that many remain. */
  async #keepOneSite(): Promise<boolean> {
    const whole = this.best;
    for (const [site, faults] of groupBy(whole.faults ?? [], nameRepeatable)) {
      if (site === "" || faults.length < REPEATS_MIN) continue;
      const failsWith = (count: number): Promise<boolean> =>
        this.#try(withOnlyFaults(whole, faults.slice(0, count)), "one injection point");
      if (!(await failsWith(faults.length))) continue;
      let tooFew = 0;
      let enough = faults.length;
      while (enough - tooFew > 1) {
        const middle = Math.floor((tooFew + enough) / 2);
        if (await failsWith(middle)) enough = middle;
        else tooFew = middle;
      }
      return isRepetition(this.best);
    }
    return false;
  }

  /** A fault that causes a retry moves the numbers of later calls, so it can only go with that shift. */
  async #dropShifting(): Promise<void> {
    for (let i = 0; i < (this.best.faults?.length ?? 0) - 1; i++) {
      const faults = this.best.faults ?? [];
      if (isStartOrder(faults[i] as FaultInput)) continue;
      for (const shift of faults.length > 3 ? [1, 2, -1, 3] : [1]) {
        const later = faults.slice(i + 1).map((fault) => withCallShifted(fault, -shift));
        const kept = withFaults(this.best, faults.toSpliced(i, 1));
        if (!(await this.#try({ ...kept, faults: [...faults.slice(0, i), ...later] }, "fewer faults"))) continue;
        i--;
        break;
      }
    }
  }

  /** Several faults often only bring one of them to the right call. Tries each alone, at the first calls that it matches. */
  async #aimAlone(): Promise<void> {
    const faults = this.best.faults ?? [];
    if (faults.length < 3) return;
    for (let nth = 1; nth <= CALLS_TRIED; nth++) {
      for (const fault of faults.slice(-FAULTS_TRIED).reverse()) {
        if (!isAtCall(fault.at)) continue;
        if (await this.#try(withOnlyFaults(this.best, [atNthCall(fault, nth)]), "one fault")) return;
      }
    }
  }

  /** The same for a failure that needs two faults. */
  async #aimPairs(): Promise<void> {
    const faults = this.best.faults ?? [];
    if (faults.length < 4) return;
    const last = faults.filter(({ at }) => isAtCall(at)).slice(-FAULTS_TRIED);
    const pairs = last.flatMap((second, i) => last.slice(0, i).map((first) => [first, second])).reverse();
    for (const numbers of FIRST_CALLS) {
      for (const pair of pairs) {
        const moved = pair.map((fault, i) => atNthCall(fault, numbers[i] ?? 1));
        if (await this.#try(withOnlyFaults(this.best, moved), "two faults")) return;
      }
    }
  }

  /** A fault in a recovery needs one earlier fault that leaves work open. Tries it at each other call of the same caller. */
  async #aimAtRecovery(): Promise<void> {
    const faults = this.best.faults ?? [];
    if (faults.length < 4) return;
    const onCaller = faults.filter((fault) => ["kill", "restart", "crash"].includes(fault.kind) && !("node" in fault));
    for (const last of onCaller.slice(-3).reverse()) {
      if (!isAtCall(last.at)) continue;
      const [caller] = readAtCall(last.at).text.split(" -> ");
      const sites = (this.#options.sites ?? []).filter((site) => site.startsWith(`${caller ?? ""} -> `));
      for (const site of sites.slice(0, CALLS_TRIED)) {
        const pair = [{ ...last, id: `${last.kind}-0`, at: { before: site } }, atNthCall(last, 2)] as FaultInput[];
        if (await this.#try(withOnlyFaults(this.best, pair), "two faults")) return;
      }
    }
  }

  /** Ends each workload with an own end sooner. */
  async #dropRequests(): Promise<void> {
    const { workload = [], duration, finally: finals = [] } = this.best;
    if (duration !== undefined && finals.length === 0) return;
    for (const [i, entry] of workload.entries()) {
      if (entry.run !== undefined) continue;
      const until = parseDuration(entry.until ?? "") ?? UNTIL;
      const needed = Math.ceil((this.#time + 1) / 100_000) * 100_000;
      const least = entry.client !== undefined || "generator" in entry ? HISTORY_MIN : LOAD_MIN;
      const ends = [Math.max(needed, least), ...listShorterDurations(until)].filter(
        (one) => one < until && one >= least,
      );
      for (const end of ends.toSorted((a, b) => a - b)) {
        const changed = workload.with(i, { ...entry, until: formatDuration(end) });
        // A final check that counts requests fails with fewer of them, whatever the faults.
        if (await this.#try({ ...this.best, workload: changed }, "fewer requests", finals.length > 0))
          return this.#dropRequests();
      }
    }
  }

  /** Ends the run soon after the failure. */
  async #cutTail(): Promise<void> {
    // The end of a run with `finally`, or without `duration`, follows from its workloads.
    if (this.best.duration === undefined || (this.best.finally ?? []).length > 0) return;
    const duration = parseDuration(this.best.duration) ?? 0;
    for (const unit of [100_000, 1_000_000]) {
      const end = Math.ceil((this.#time + 1) / unit) * unit;
      if (end < duration && (await this.#try(endingAt(this.best, end), `${formatDuration(end)} long`))) return;
    }
    // A rule about what must happen moves with the end.
    for (const shorter of listShorterDurations(duration).reverse())
      if (await this.#try(endingAt(this.best, shorter), `${formatDuration(shorter)} long`)) return this.#cutTail();
  }

  async #dropExpects(): Promise<void> {
    const expects = this.best.expect ?? [];
    if (expects.length === 0 || (await this.#try({ ...this.best, expect: [] }, "no expectation"))) return;
    await ddmin(expects, (kept) =>
      kept.length === 0 ? Promise.resolve(false) : this.#try({ ...this.best, expect: [...kept] }, "fewer expectations"),
    );
  }

  /** Rules about states name faults and nodes, which could not go as long as a rule needs them. */
  async #dropRules(): Promise<void> {
    const { checks } = this.best;
    if (typeof checks !== "object" || checks.length < 2) return;
    for (const rule of checks.filter(isStateRule)) {
      const kept = (this.best.checks as typeof checks).filter((other) => other !== rule);
      await this.#try({ ...this.best, checks: kept }, "fewer rules");
    }
  }

  async #weakenFaults(): Promise<void> {
    for (let i = 0; i < (this.best.faults?.length ?? 0); i++) {
      let isWeaker = !isStartOrder(this.best.faults?.[i] as FaultInput);
      while (isWeaker) {
        isWeaker = false;
        const faults = this.best.faults ?? [];
        const fault = faults[i] as Readonly<Record<string, Plain>>;
        for (const weaker of listWeakerFaults(fault)) {
          const changed = faults.with(i, weaker as unknown as FaultInput);
          isWeaker = await this.#try({ ...this.best, faults: changed }, `a weaker ${faults[i]?.id ?? "fault"}`);
          if (isWeaker) break;
        }
      }
    }
  }

  async #dropSurroundings(): Promise<void> {
    await this.#dropClients();
    await this.#dropRequests();
    if (this.#options.keepsNodes !== true) await this.#dropNodes();
    if (this.best.network !== undefined) await this.#try(withoutKey(this.best, "network"), "the default network");
    // A finding keeps its model, or the milder one, so that it says which file systems can fail in this way.
    if (this.best.disk !== undefined && this.best.disk.model === undefined)
      await this.#try(withoutKey(this.best, "disk"), "the default disks");
    if (this.best.disk?.model === "posix")
      await this.#try({ ...this.best, disk: { ...this.best.disk, model: "ext4" } }, "ext4");
  }

  async #dropClients(): Promise<void> {
    for (let i = (this.best.workload?.length ?? 0) - 1; i >= 0; i--) {
      const workload = this.best.workload ?? [];
      const one = workload[i];
      if (one === undefined) continue;
      const others = workload.toSpliced(i, 1);
      if (others.length > 0 && (await this.#try({ ...this.best, workload: others }, "fewer clients", true))) continue;
      for (const clients of listSmallerCounts(one.clients ?? one.count ?? 1)) {
        const changed = workload.with(i, { ...one, [one.count === undefined ? "clients" : "count"]: clients });
        if (await this.#try({ ...this.best, workload: changed }, "fewer clients", true)) break;
      }
    }
  }

  async #dropNodes(): Promise<void> {
    for (let i = this.best.nodes.length - 1; i >= 0; i--) {
      const { nodes } = this.best;
      const group = nodes[i];
      if (group === undefined) continue;
      const others = nodes.toSpliced(i, 1);
      if (others.length > 0 && (await this.#try({ ...this.best, nodes: others }, "fewer nodes", true))) continue;
      for (const count of listSmallerCounts(group.count ?? 1)) {
        const changed = nodes.with(i, { ...group, count });
        if (await this.#try({ ...this.best, nodes: changed }, "fewer nodes", true)) break;
      }
    }
  }
}
