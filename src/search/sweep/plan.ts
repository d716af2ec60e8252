import type { KnownFailure } from "../../examine/failure/failure-ids.ts";
import { createHash } from "node:crypto";
import { canonicalJson } from "../../data/plain.ts";
import { describeSoftware } from "../../lab/pack/lookups.ts";
import type { RunNumber } from "../../examine/failure/failure.ts";
import type { PlanMode } from "../strategies/strategies.ts";
import { fileKind } from "../../lab/scenario/load-kinds.ts";
import type { LoadedScenario, VariantFacts } from "../../lab/scenario/model.ts";
import { parseSeeds, type SeedList } from "../../runner/seeds.ts";
import type { SearchSpaceFacts } from "../../plans/aimed/search-space.ts";
import type { ListSurvey } from "../../races/pair-model.ts";
import { listRequiredRules } from "../../lab/run/listed-rules.ts";
import { parseShard } from "../../suite/shard.ts";
import type { PlannedIncident } from "../../suite/incidents/incident.ts";
import type { KnownSystem } from "../../results/system.ts";

/** One scenario of a sweep. */
export interface SweptScenario extends SearchSpaceFacts {
  readonly name: string;
  /** Path from the working directory; ignored when plans are compared. */
  readonly path: string;
  /** Hash of everything that decides its runs, as far as this package can see it. */
  readonly hash: string;
  /** Hash of the project's modules that the scenario imports or uses; absent if there are none. */
  readonly code?: string;
  /** Rules asked for in place of the file's own, as `--checks` writes them. */
  readonly checks?: string;
  /** Set if a warning leaves its runs inconclusive. */
  readonly strict?: true;
  /** Set for a variant of a matrix. */
  readonly variant?: VariantFacts;
  /** The listed rules that some run must judge, although a single run need not. */
  readonly requiredRules?: readonly string[];
  /** Installed software that its nodes run, such as `PostgreSQL 15.18`. All parts of a sweep need the same. */
  readonly software?: string;
  /** In a search with `serializable` or `atomic`: the facts of its list, and its pairs. */
  readonly list?: ListSurvey;
  /** In a search that shares its time: the scenario has a run in one of so many rounds, because its runs cost more; default 1. */
  readonly stride?: number;
  /** In a search: traffic at which it can start no fault. */
  readonly unreachable?: readonly string[];
  /** In the search of a service: the rows of its table. */
  readonly incidents?: readonly PlannedIncident[];
  /** In a search: the ids of the failures that are no findings. */
  readonly known?: readonly KnownFailure[];
  /** In a search: the number of runs after which each recipe has had one. */
  readonly openingRuns?: number;
  /** In a search: what its survey has shown. Absent before version 0.15. */
  readonly system?: KnownSystem;
}

/** The part of a scenario's entry that a search prepares. */
export type SearchFacts = Pick<
  SweptScenario,
  | "survey"
  | "list"
  | "aims"
  | "ownActions"
  | "unreachable"
  | "stride"
  | "incidents"
  | "openingRuns"
  | "known"
  | "system"
>;

/** Request of a sweep as plain data, equal for all its shards. */
export interface SweepPlan {
  readonly scenarios: readonly SweptScenario[];
  /** Seeds as {@link SeedList} writes them. */
  readonly seeds: string;
  readonly plans: PlanMode;
}

export function createSweepPlan(
  scenarios: readonly LoadedScenario[],
  { seeds, plans }: Pick<SweepPlan, "seeds" | "plans">,
  searches: readonly SearchFacts[] = [],
): SweepPlan {
  const swept = scenarios.map((loaded, i) => ({
    ...searches[i],
    name: loaded.scenario.name,
    path: loaded.source?.path ?? "",
    hash: hashScenario(loaded),
    ...(loaded.variant && { variant: loaded.variant }),
    ...(listRequiredRules(loaded.input).length > 0 && { requiredRules: listRequiredRules(loaded.input) }),
    ...(loaded.input.strict === true && { strict: true as const }),
    ...(loaded.source?.checks === undefined ? {} : { checks: loaded.source.checks }),
  }));
  return { scenarios: swept, seeds: parseSeeds(seeds).text, plans };
}

/** Adds the software that the scenarios run on this machine. */
export async function withSoftware(plan: SweepPlan, scenarios: readonly LoadedScenario[]): Promise<SweepPlan> {
  const found = await Promise.all(scenarios.map(({ scenario }) => describeSoftware(scenario)));
  return {
    ...plan,
    scenarios: plan.scenarios.map((swept, i) => (found[i] ? { ...swept, software: found[i] } : swept)),
  };
}

export function withCode(plan: SweepPlan, hashes: readonly (string | undefined)[] = []): SweepPlan {
  return { ...plan, scenarios: plan.scenarios.map((swept, i) => (hashes[i] ? { ...swept, code: hashes[i] } : swept)) };
}

/** True if both entries know the code of their scenario, and it differs. */
export function hasOtherCode({ code }: SweptScenario, other: SweptScenario | undefined): boolean {
  return code !== undefined && other?.code !== undefined && code !== other.code;
}

/** Comments and spelling of a data file do not count; every byte of a code file does, since it holds what runs. */
export function hashScenario({ input, source }: LoadedScenario): string {
  const isCode = source !== undefined && fileKind(source.path) === "code";
  return createHash("sha256")
    .update(canonicalJson(input) + (isCode ? source.sha256 : ""))
    .digest("hex");
}

/** A half-open range of run numbers. */
export interface RunRange {
  readonly from: RunNumber;
  readonly to: RunNumber;
}

/** The values of {@link SweptScenario.stride}, and a number of rounds that each of them divides. */
const STRIDES = [1, 2, 3, 4, 6];
const ROUNDS = 12;

/** Strides that give scenarios about the same time. @param costs  Of one run of each, in any unit. */
export function findStrides(costs: readonly number[]): number[] {
  const least = Math.min(...costs);
  return costs.map((cost) => STRIDES.findLast((stride) => stride <= Math.round(cost / least)) ?? 1);
}

/** The scenario of each run in one cycle of a search's turns. */
export function listCycle(scenarios: SweepPlan["scenarios"]): number[] {
  return Array.from({ length: countRounds(scenarios) }, (_, round) =>
    scenarios.flatMap(({ stride = 1 }, scenario) => (round % stride === 0 ? scenario : [])),
  ).flat();
}

function countRounds(scenarios: SweepPlan["scenarios"]): number {
  return scenarios.some(({ stride = 1 }) => stride > 1) ? ROUNDS : 1;
}

/** Maps run numbers to scenarios and seeds. */
export class RunIndex {
  readonly total: number;
  readonly #seeds: SeedList;
  /** The scenarios of a search take turns, so that one that ends early has tried each. Those of a sweep follow each other. */
  readonly #takesTurns: boolean;
  readonly #cycle: readonly number[];
  /** For each scenario, its positions in that cycle. */
  readonly #turns: readonly (readonly number[])[];

  constructor({ seeds, plans, scenarios }: SweepPlan) {
    this.#seeds = parseSeeds(seeds);
    this.#takesTurns = plans === "search";
    this.#cycle = listCycle(scenarios);
    const turns = scenarios.map((): number[] => []);
    for (const [position, scenario] of this.#cycle.entries()) turns[scenario]?.push(position);
    this.#turns = turns;
    this.total = Math.floor(this.#seeds.count / countRounds(scenarios)) * this.#cycle.length;
  }

  resolveScenario(place: RunNumber): number {
    if (!this.#takesTurns) return Math.floor(place / this.#seeds.count);
    return this.#cycle[place % this.#cycle.length] as number;
  }

  /** Index of a run's seed in the list. */
  findSeedIndex(place: RunNumber): number {
    return this.#countRunsBefore(this.resolveScenario(place), place);
  }

  /** Number of the first run of a scenario with this seed or a later one. */
  findPlace(scenario: number, seedIndex: number): RunNumber {
    if (!this.#takesTurns) return scenario * this.#seeds.count + seedIndex;
    const turns = this.#turns[scenario] ?? [];
    return Math.floor(seedIndex / turns.length) * this.#cycle.length + (turns[seedIndex % turns.length] ?? 0);
  }

  /** Number of a scenario's runs in a range. */
  countRunsOf(scenario: number, { from, to }: RunRange): number {
    return Math.max(0, this.#countRunsBefore(scenario, to) - this.#countRunsBefore(scenario, from));
  }

  seedOf(place: RunNumber): string {
    return this.#seeds.at(this.findSeedIndex(place));
  }

  #countRunsBefore(scenario: number, place: RunNumber): number {
    const { count } = this.#seeds;
    if (!this.#takesTurns) return Math.max(0, Math.min(count, place - scenario * count));
    const { length } = this.#cycle;
    const turns = this.#turns[scenario] ?? [];
    return Math.min(
      count,
      Math.floor(place / length) * turns.length + turns.filter((one) => one < place % length).length,
    );
  }
}

/** Limit on the runs of a batch. It bounds the cost of a lost batch, and keeps the journal short. */
const BATCH_MAX = 1_000;
/** Number of batches of a small sweep, so that every worker and shard gets some. */
const BATCHES_WANTED = 100;

/** Size of every batch but the last. It depends only on the number of runs, so all shards agree on it. */
export function computeBatchSize(total: number): number {
  return Math.max(1, Math.min(BATCH_MAX, Math.ceil(total / BATCHES_WANTED)));
}

/** Splits ranges into batches, at boundaries that all shards share. */
export function* splitIntoBatches(spans: readonly RunRange[], total: number, most = Infinity): Generator<RunRange> {
  const length = Math.min(most, computeBatchSize(total));
  for (const { from, to } of spans) {
    for (let at = from; at < to;) {
      const end = Math.min(to, (Math.floor(at / length) + 1) * length);
      yield { from: at, to: end };
      at = end;
    }
  }
}

/**
 * Runs of one shard, such as `2/4`: consecutive whole batches, or none. Without a shard, all runs.
 *
 * @throws {ScenarioError} `SHARD` for anything else.
 */
export function selectShard(total: number, shard?: string): RunRange {
  const { index, of } = parseShard(shard);
  const length = computeBatchSize(total);
  const units = Math.ceil(total / length);
  const border = (i: number): number => Math.min(total, Math.floor((units * i) / of) * length);
  return { from: border(index - 1), to: border(index) };
}

export function countRuns(spans: readonly RunRange[]): number {
  return spans.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Sorts ranges, and joins adjacent ones. */
export function joinRanges(spans: readonly RunRange[]): RunRange[] {
  const joined: RunRange[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (last?.to === from) joined[joined.length - 1] = { from: last.from, to };
    else if (from < to) joined.push({ from, to });
  }
  return joined;
}

/** Parts of `whole` that no range covers. The ranges must not overlap. */
export function findGaps(whole: RunRange, spans: readonly RunRange[]): RunRange[] {
  const gaps: RunRange[] = [];
  let at = whole.from;
  for (const span of joinRanges(spans)) {
    if (span.to <= whole.from || span.from >= whole.to) continue;
    if (span.from > at) gaps.push({ from: at, to: span.from });
    at = Math.max(at, span.to);
  }
  if (at < whole.to) gaps.push({ from: at, to: whole.to });
  return gaps;
}
