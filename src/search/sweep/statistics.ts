import { hashText } from "../../data/hash.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { Outcome, RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { VerdictKind } from "../../results/verdict.ts";
import { writtenExpect, type Failure, type RunNumber } from "../../examine/failure/failure.ts";
import type { RunRange } from "./plan.ts";
import type { PairReport } from "../../races/pair-model.ts";
import { labelWarning, listWarnings } from "../../results/warnings.ts";
import { compareVerdicts, type IncidentOutcome } from "../../runner/failures/incident-outcome.ts";
import type { ShownSetting } from "../../lab/scenario/model.ts";
import { addDistributions, type Distributions } from "./distribution.ts";
import { type Property, sumProperties, isOfScenario } from "../../results/properties.ts";
import { sumStorms, type StormFacts, type StormTotals } from "../../results/storms.ts";
import type { FactLine } from "../../model/describe.ts";
import { sumHits, type KnownSystem, type SystemHits } from "../../results/system.ts";

/** So many storms of a scenario are kept one by one. */
const LISTED_STORMS = 20;

type Counts = Readonly<Record<string, number>>;
type Rows = Readonly<Record<string, Counts>>;

/** Sums over many runs of one scenario. The order of the runs does not matter. */
export interface RunStatistics {
  readonly runs: number;
  readonly outcomes: Counts;
  /** Sums of the runs' own counts. */
  readonly counts: Counts;
  /** For each checker: the number of checks, and the runs with each verdict. */
  readonly checkers: Rows;
  /**
   * For each written fault or generated kind: runs in which it was planned, started and had an effect, and its total
   * effects.
   */
  readonly faults: Rows;
  /** Of each expectation: in how many runs it held and failed. */
  readonly expects: Rows;
  /** Of each probe of the package: in how many runs it happened. */
  readonly probes: Counts;
  /** The same of what the scenario says should happen sometimes. */
  readonly sometimes: Counts;
  /** The assertions of its programs. Absent without any. */
  readonly properties?: readonly Property[];
  /** What its faults have hit. Absent before version 0.15, as are the next three. */
  readonly hits?: SystemHits;
  /** In a sweep: its system, as the run of the first seed has shown it. */
  readonly system?: KnownSystem;
  /** The facts about that system, which a later seed has measured. */
  readonly facts?: readonly FactLine[];
  /** In a sweep that draws its faults. */
  readonly storms?: SweptStorms;
  /** In a search: the first run that has reached each goal of `progress.ts`. */
  readonly firstRuns?: Readonly<Record<string, RunNumber>>;
  /** In a search: the runs of each family with each outcome. */
  readonly families?: Rows;
  /** In a search: for each site, the faults that each action made there. */
  readonly sites?: Rows;
  /** In a search of a cluster: the episodes of each recipe. */
  readonly tactics?: Counts;
  /** For each recipe that the scenario permits, those of its episodes in which a fault had an effect. */
  readonly tacticEffects?: Counts;
  /** In a search: the passing runs in which the cluster did not come to rest, and the note of the first. */
  readonly endless?: NotedRuns;
  /** In a search: the runs that kept the written workload, because a varied one fails without faults. */
  readonly unvaried?: NotedRuns;
  /** The number of runs with a warning; absent if there are none. */
  readonly warned?: number;
  /** For each rule that gave a warning, and each other kind of warning: its runs, and the first warning. */
  readonly warnings?: Readonly<Record<string, NotedRuns>>;
  /** The same for each rule that could check only a part of its promise. */
  readonly unchecked?: Readonly<Record<string, NotedRuns>>;
  /** For each rule that has inferred something about the programs: the runs in which it learned each fact. */
  readonly learned?: Rows;
  /** In a search: the runs that were not decided, by reason. */
  readonly undecided?: Counts;
  /** In a search: the results of `serializable` and `atomic`, by the indexes of the steps. */
  readonly pairs?: Readonly<Record<string, PairReport>>;
  /** In the search of a service: for each incident, the first of its worst outcomes. */
  readonly incidents?: Readonly<Record<string, IncidentOutcome & { readonly place: RunNumber }>>;
  /** In a search: the runs with each known failure, by its id. */
  readonly known?: Counts;
  /** SHA-256 of the files that the nodes ran, by path; `changed` for one that differed between runs. */
  readonly files?: Readonly<Record<string, string>>;
  /** Outside a search: the values of each metric. */
  readonly metrics?: Distributions;
  /** For a plan that varies one setting: the runs with each value. */
  readonly drawn?: Readonly<Record<string, DrawnRuns>>;
  /** Of a variant: like `digest`, but with the seeds, so that it is equal for variants whose runs are equal. */
  readonly seedDigest?: string;
  /** Combines every run's digest with its run number; 16 hex digits. */
  readonly digest: string;
}

export interface SweptStorms extends StormTotals {
  readonly first: readonly (StormFacts & Pick<Failure, "place" | "seed">)[];
}

export interface DrawnRuns {
  readonly setting: ShownSetting;
  /** The position of the value in its list. */
  readonly order: number;
  readonly verdicts: Counts;
  readonly metrics: Distributions;
}

/** Runs with the same kind of remark, and the first of them. */
export interface NotedRuns {
  readonly runs: number;
  readonly place: RunNumber;
  readonly seed: string;
  readonly note: string;
}

/** Statistics and failures of any runs, as plain data. */
export interface Outcomes {
  /** By the scenario's index in the plan. */
  readonly tallies: Readonly<Record<number, RunStatistics>>;
  /** In order of run numbers. */
  readonly failures: readonly Failure[];
  /** In a search: the runs that a generated fault left undecided, each with its reason as its fingerprint. */
  readonly undecided?: readonly Failure[];
}

/** Statistics of a batch, or of its finished part. */
export interface BatchResult extends RunRange, Outcomes {}

/** Adds up any number of outcomes, in any order. */
export function sumOutcomes(all: readonly Outcomes[]): Outcomes {
  const tallies: Record<number, RunStatistics> = {};
  for (const one of all)
    for (const [scenario, tally] of Object.entries(one.tallies))
      tallies[Number(scenario)] = addStatistics(tallies[Number(scenario)] ?? EMPTY_STATISTICS, tally);
  const inOrder = (runs: readonly Failure[]): Failure[] => runs.toSorted((a, b) => a.place - b.place);
  const undecided = inOrder(all.flatMap((one) => one.undecided ?? []));
  return {
    tallies,
    failures: inOrder(all.flatMap(({ failures }) => failures)),
    ...(undecided.length > 0 && { undecided }),
  };
}

export const EMPTY_STATISTICS: RunStatistics = {
  runs: 0,
  outcomes: {},
  counts: {},
  checkers: {},
  faults: {},
  expects: {},
  probes: {},
  sometimes: {},
  digest: "0000000000000000",
};

/** Facts of one run to count. */
interface CountedRun {
  readonly place: RunNumber;
  readonly result: RunResult;
  /** Probes, and whether each happened. */
  readonly probes: Readonly<Record<string, boolean>>;
  /** Those of the scenario itself. */
  readonly sometimes?: Readonly<Record<string, boolean>>;
  /** Names of the faults that are not drawn: all others are counted by their kind. Absent where none is drawn. */
  readonly written?: ReadonlySet<string> | undefined;
}

export function countRun({ place, result, probes, sometimes = {}, written }: CountedRun): RunStatistics {
  const properties = result.properties?.filter((property) => !isOfScenario(property)) ?? [];
  // Several generated faults of one kind share a row, in which the run counts once.
  const faults: Record<string, Counts> = {};
  for (const { id, kind, startedAt, touched } of result.faults) {
    const name = written?.has(id) === false ? kind : id;
    const { started = 0, touches = 0 } = faults[name] ?? {};
    faults[name] = {
      planned: 1,
      started: startedAt >= 0 ? 1 : started,
      touched: touches + touched > 0 ? 1 : 0,
      touches: touches + touched,
    };
  }
  const noteRun = (note: string): NotedRuns => ({ runs: 1, place, seed: result.seed, note: maskSecrets(note) });
  const warnings = new Map<string, NotedRuns>();
  for (const warning of listWarnings(result))
    warnings.getOrInsertComputed(labelWarning(warning), () => noteRun(warning.text));
  const unchecked = result.verdicts.flatMap(({ checker, unchecked: [part] = [] }) =>
    part === undefined ? [] : [[checker, noteRun(part)] as const],
  );
  const learned = result.verdicts.flatMap(({ checker, learned: facts }) =>
    facts === undefined ? [] : [[checker, Object.fromEntries(facts.map((fact) => [maskSecrets(fact), 1]))] as const],
  );
  return {
    runs: 1,
    ...(learned.length > 0 && { learned: Object.fromEntries(learned) }),
    ...(warnings.size > 0 && { warned: 1, warnings: Object.fromEntries(warnings) }),
    ...(unchecked.length > 0 && { unchecked: Object.fromEntries(unchecked) }),
    outcomes: { [result.outcome satisfies Outcome]: 1 },
    counts: result.counts,
    checkers: Object.fromEntries(
      result.verdicts.map(({ checker, verdict, judged }) => [checker, { ...NO_VERDICT, judged, [verdict]: 1 }]),
    ),
    faults,
    expects: Object.fromEntries(
      result.expects.map(({ text, held }) => [writtenExpect(text), { held: held ? 1 : 0, failed: held ? 0 : 1 }]),
    ),
    probes: countsOf(probes),
    sometimes: countsOf(sometimes),
    ...(properties.length > 0 && { properties }),
    ...(result.files && { files: result.files }),
    digest: hashPair(String(place), result.digest),
  };
}

/** 16 hex digits for a run's digest, and its number or seed. */
export function hashPair(run: string, digest: string): string {
  const [a, b] = hashText(`${run} ${digest}`);
  return hex(a) + hex(b);
}

function countsOf(happened: Readonly<Record<string, boolean>>): Counts {
  return Object.fromEntries(Object.entries(happened).map(([name, is]) => [name, is ? 1 : 0]));
}

const NO_VERDICT: Readonly<Record<VerdictKind, number>> = {
  holds: 0,
  violated: 0,
  inconclusive: 0,
  "not-exercised": 0,
};

/** Sorts the rows of statistics by name. */
export function sortRows<Row>(rows: Readonly<Record<string, Row>>): [string, Row][] {
  return Object.entries(rows).sort(([a], [b]) => byCodeUnit(a, b));
}

/** Both together. Associative and commutative. */
export function addStatistics(a: RunStatistics, b: RunStatistics): RunStatistics {
  const unvaried = addNoted(a.unvaried, b.unvaried);
  const endless = addNoted(a.endless, b.endless);
  const system = a.system ?? b.system;
  const facts = a.facts ?? b.facts;
  return {
    runs: a.runs + b.runs,
    outcomes: addCounts(a.outcomes, b.outcomes),
    counts: addCounts(a.counts, b.counts),
    checkers: addRows(a.checkers, b.checkers),
    faults: addRows(a.faults, b.faults),
    expects: addRows(a.expects, b.expects),
    probes: addCounts(a.probes, b.probes),
    sometimes: addCounts(a.sometimes, b.sometimes),
    ...((a.properties ?? b.properties) && { properties: sumProperties([a.properties, b.properties]) }),
    ...((a.hits ?? b.hits) && { hits: sumHits([a.hits ?? [], b.hits ?? []].flat()) }),
    ...(system && { system }),
    ...(facts && { facts }),
    ...((a.storms ?? b.storms) && { storms: addStorms([a.storms ?? [], b.storms ?? []].flat()) }),
    ...((a.firstRuns ?? b.firstRuns) && { firstRuns: addFirstRuns(a.firstRuns, b.firstRuns) }),
    ...((a.families ?? b.families) && {
      families: addRows(a.families ?? {}, b.families ?? {}),
      sites: addRows(a.sites ?? {}, b.sites ?? {}),
      undecided: addCounts(a.undecided ?? {}, b.undecided ?? {}),
    }),
    ...((a.tactics ?? b.tactics) && { tactics: addCounts(a.tactics ?? {}, b.tactics ?? {}) }),
    ...((a.tacticEffects ?? b.tacticEffects) && {
      tacticEffects: addCounts(a.tacticEffects ?? {}, b.tacticEffects ?? {}),
    }),
    ...(endless && { endless }),
    ...(unvaried && { unvaried }),
    ...((a.warnings ?? b.warnings) && {
      warned: (a.warned ?? 0) + (b.warned ?? 0),
      warnings: addNotedByRule(a.warnings, b.warnings),
    }),
    ...((a.unchecked ?? b.unchecked) && { unchecked: addNotedByRule(a.unchecked, b.unchecked) }),
    ...((a.learned ?? b.learned) && { learned: addRows(a.learned ?? {}, b.learned ?? {}) }),
    ...((a.pairs ?? b.pairs) && { pairs: { ...a.pairs, ...b.pairs } }),
    ...((a.incidents ?? b.incidents) && { incidents: addIncidents(a.incidents, b.incidents) }),
    ...((a.known ?? b.known) && { known: addCounts(a.known ?? {}, b.known ?? {}) }),
    ...((a.files ?? b.files) && { files: addFiles(a.files, b.files) }),
    ...((a.metrics ?? b.metrics) && { metrics: addDistributions(a.metrics, b.metrics) }),
    ...((a.drawn ?? b.drawn) && { drawn: addDrawn(a.drawn, b.drawn) }),
    ...((a.seedDigest ?? b.seedDigest) !== undefined && {
      seedDigest: xorHex(a.seedDigest ?? EMPTY_STATISTICS.digest, b.seedDigest ?? EMPTY_STATISTICS.digest),
    }),
    digest: xorHex(a.digest, b.digest),
  };
}

function addStorms(all: readonly SweptStorms[]): SweptStorms {
  const first = all.flatMap((storms) => storms.first).sort((a, b) => a.place - b.place);
  return { ...sumStorms(all), first: first.slice(0, LISTED_STORMS) };
}

function addFirstRuns(a: Counts = {}, b: Counts = {}): Counts {
  const earlier = Object.entries(b).filter(([goal, place]) => place < (a[goal] ?? Infinity));
  return earlier.length === 0 ? a : { ...a, ...Object.fromEntries(earlier) };
}

function addDrawn(a: RunStatistics["drawn"] = {}, b: RunStatistics["drawn"] = {}): Record<string, DrawnRuns> {
  const sum = { ...a };
  for (const [key, runs] of Object.entries(b)) {
    const { verdicts = {}, metrics, order = Infinity } = sum[key] ?? {};
    const added = { verdicts: addCounts(verdicts, runs.verdicts), metrics: addDistributions(metrics, runs.metrics) };
    sum[key] = { ...runs, ...added, order: Math.min(order, runs.order) };
  }
  return sum;
}

function addFiles(a: RunStatistics["files"] = {}, b: RunStatistics["files"] = {}): Readonly<Record<string, string>> {
  const added = Object.entries(b).filter(([path, hash]) => a[path] !== hash);
  if (added.length === 0) return a;
  const changes = added.map(([path, hash]) => [path, Object.hasOwn(a, path) ? "changed" : hash] as const);
  return Object.fromEntries(sortRows({ ...a, ...Object.fromEntries(changes) }));
}

type Incidents = NonNullable<RunStatistics["incidents"]>;

function addIncidents(a: Incidents = {}, b: Incidents = {}): Incidents {
  const sum = { ...a };
  for (const [id, outcome] of Object.entries(b)) {
    const known = sum[id] ?? outcome;
    sum[id] = (compareVerdicts(outcome.verdict, known.verdict) || known.place - outcome.place) > 0 ? outcome : known;
  }
  return sum;
}

function addNotedByRule(
  a: RunStatistics["warnings"] = {},
  b: RunStatistics["warnings"] = {},
): Record<string, NotedRuns> {
  const sum = { ...a };
  for (const [rule, noted] of Object.entries(b)) sum[rule] = addNoted(sum[rule], noted) ?? noted;
  return sum;
}

function addNoted(a: NotedRuns | undefined, b: NotedRuns | undefined): NotedRuns | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { ...(a.place < b.place ? a : b), runs: a.runs + b.runs };
}

function addCounts(a: Counts, b: Counts): Counts {
  const sum: Record<string, number> = { ...a };
  for (const [key, value] of Object.entries(b)) sum[key] = (sum[key] ?? 0) + value;
  return sum;
}

function addRows(a: Rows, b: Rows): Rows {
  const sum: Record<string, Counts> = { ...a };
  for (const [key, row] of Object.entries(b)) sum[key] = addCounts(sum[key] ?? {}, row);
  return sum;
}

function xorHex(a: string, b: string): string {
  const half = (text: string, at: number): number => Number.parseInt(text.slice(at, at + 8), 16);
  return hex(half(a, 0) ^ half(b, 0)) + hex(half(a, 8) ^ half(b, 8));
}

function hex(x: number): string {
  return (x >>> 0).toString(16).padStart(8, "0");
}

/** The results of pairs and requests, in the order of their list. */
export function listPairReports({ pairs = {} }: RunStatistics): PairReport[] {
  const order = (key: string): number[] => key.split("+").map(Number);
  const compare = (a: number[], b: number[]): number => (a[0] ?? 0) - (b[0] ?? 0) || (a[1] ?? -1) - (b[1] ?? -1);
  return Object.entries(pairs)
    .sort(([a], [b]) => compare(order(a), order(b)))
    .map(([, report]) => report);
}
