// Turns the rows of a sweep into the comparisons that its console and its page show.
import type { ComparedCell, ComparedRow, Comparison, RunPoint } from "../../report/suite/comparison-model.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import { countSampledRuns, findQuantile, type Distribution, type Sample } from "./distribution.ts";
import { RunIndex } from "./plan.ts";
import type { SweepResult } from "./result.ts";
import { listMetrics, listRows, type SourcedRow } from "./rows.ts";
import { canonicalJson } from "../../data/plain.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

/** The points of one plot, which its rows share. */
const POINTS_MAX = 240;

interface ComparisonOptions {
  /** The command that repeats a run. */
  readonly commandOf: (run: Pick<Failure, "place" | "seed">) => string;
  /** The metrics to show, in this order. Default: all that are above 0 in some run. */
  readonly metrics?: readonly string[] | undefined;
}

/** One for each matrix, and one for each other scenario that has run. */
export function listComparisons(result: SweepResult, { commandOf, metrics: chosen }: ComparisonOptions): Comparison[] {
  const places = new RunIndex(result.plan);
  const toPoint = ({ value, place, isOpen, isFailed }: Sample): RunPoint => {
    const seed = places.seedOf(place);
    return { value, seed, command: commandOf({ place, seed }), isOpen: isOpen === true, isFailed: isFailed === true };
  };
  const identify = ({ row, index }: SourcedRow): string =>
    row.variant === undefined ? String(index) : `${result.plan.scenarios[index]?.path} ${row.scenario}`;
  const groups = [...Map.groupBy(listRows(result), identify).values()].filter((rows) =>
    rows.some(({ row }) => row.runs > 0),
  );
  return groups.map((rows) => {
    const [{ row: first, index: firstIndex }] = rows as [SourcedRow];
    const all = listMetrics(rows).map(([name, { title, unit }]) => ({ name, title, unit }));
    const isZero = (name: string): boolean => rows.every(({ row }) => (row.metrics[name]?.worst?.value ?? 0) === 0);
    const metrics =
      chosen?.flatMap((wanted) => all.filter(({ name }) => name === wanted)) ?? all.filter(({ name }) => !isZero(name));
    const pointsMax = first.settings.length === 1 ? Math.floor(POINTS_MAX / rows.length) : 0;
    const toRow = ({ row, index, distributions, failures }: SourcedRow): ComparedRow => ({
      values: row.settings.map(({ value }) => value),
      index,
      counts: { passed: row.passed, failed: row.failed, inconclusive: row.inconclusive },
      failure: findCommonFailure(failures, commandOf),
      cells: metrics.map(({ name }) => createCell(distributions[name], { runs: row.runs, pointsMax, toPoint })),
    });
    return {
      name: first.scenario,
      about: result.plan.scenarios[firstIndex]?.variant?.about,
      settings: first.settings.map(({ name }) => name),
      hasSameSeeds: first.variant !== undefined,
      metrics,
      zeros: chosen === undefined ? all.map(({ name }) => name).filter(isZero) : [],
      unmeasured: chosen?.filter((wanted) => all.every(({ name }) => name !== wanted)) ?? [],
      inert: listInertSettings(rows, result),
      rows: rows.map(toRow),
    };
  });
}

function createCell(
  distribution: Distribution | undefined,
  { runs, pointsMax, toPoint }: { runs: number; pointsMax: number; toPoint: (sample: Sample) => RunPoint },
): ComparedCell {
  const samples = distribution?.samples ?? [];
  const counts = {
    never: countSampledRuns(samples.filter(({ isOpen }) => isOpen)),
    none: runs - countSampledRuns(samples),
  };
  const [least, median, p95, worst] = [0, 0.5, 0.95, 1].map(
    (share) => distribution && findQuantile(distribution, share),
  );
  if (least === undefined || median === undefined || p95 === undefined || worst === undefined)
    return { ...counts, points: [] };
  // Rounded samples may lie above the worst run, which has a point of its own.
  const others = samples.filter(({ value, place }) => value <= worst.value && place !== worst.place);
  const failed = thinOut(
    others.filter(({ isFailed }) => isFailed),
    pointsMax >> 1,
  );
  const passed = thinOut(
    others.filter(({ isFailed }) => !isFailed),
    pointsMax - failed.length,
  );
  const figures = { least: least.value, median: toPoint(median), p95: toPoint(p95), worst: toPoint(worst) };
  return { ...counts, figures, points: [...passed, ...failed].map(toPoint) };
}

function thinOut(samples: readonly Sample[], count: number): readonly Sample[] {
  if (samples.length <= count) return samples;
  return Array.from({ length: count }, (_, i) => samples[Math.floor((i * samples.length) / count)] as Sample);
}

function findCommonFailure(
  failures: readonly Failure[],
  commandOf: ComparisonOptions["commandOf"],
): ComparedRow["failure"] {
  const [runs = []] = [...Map.groupBy(failures, ({ fingerprint }) => fingerprint).values()].sort(
    (a, b) => b.length - a.length,
  );
  const [first] = runs;
  return first && { name: readMainItem(first) || first.fingerprint, seed: first.seed, command: commandOf(first) };
}

/** The settings whose values all gave the very same runs, as a mistyped variable does. */
function listInertSettings(rows: readonly SourcedRow[], { tallies }: SweepResult): string[] {
  const digestOf = ({ index }: SourcedRow): string | undefined => tallies[index]?.seedDigest;
  if (rows.some((sourced) => digestOf(sourced) === undefined)) return [];
  // A limit changes a verdict, and a longer run changes a metric, without any other record.
  const identify = (sourced: SourcedRow): string =>
    canonicalJson([digestOf(sourced), sourced.row.passed, sourced.row.metrics]);
  return (rows[0]?.row.settings ?? []).flatMap(({ name }, at) => {
    const alike = [...Map.groupBy(rows, ({ row }) => JSON.stringify(row.settings.toSpliced(at, 1))).values()];
    return alike.every((same) => same.length > 1 && new Set(same.map(identify)).size === 1) ? name : [];
  });
}
