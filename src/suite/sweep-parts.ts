// One run of a row that breaks single calls ends at its first failure, and has room for a limited number of sites. Further runs, its
// *parts*, break the other sites. Together they are the row's one timing. Part 2 has the seed of timing 2, and so on.
import { measureByWork, type Measurement, type Metrics, type WorkMeasurement } from "../results/metrics.ts";
import { compareVerdicts, type CallBreaks } from "../runner/failures/incident-outcome.ts";
import { sumHits } from "../results/system.ts";
import type { TimingOutcome } from "./suite.ts";

/** @param finishedSites  Those of the earlier parts. */
type PlayPart<Played> = (part: number, finishedSites: readonly string[]) => Promise<Played>;

/** Plays parts until every site has had its turn, or until `last`. */
export async function playParts<Played>(
  play: PlayPart<Played>,
  {
    readBreaks,
    last = Infinity,
  }: { readonly readBreaks: (played: Played) => CallBreaks | undefined; readonly last?: number },
): Promise<Played[]> {
  const parts: Played[] = [];
  const finishedSites: string[] = [];
  while (parts.length < last) {
    const played = await play(parts.length + 1, [...finishedSites]);
    parts.push(played);
    const { finished } = readBreaks(played) ?? {};
    if (finished === undefined) break;
    finishedSites.push(...finished);
  }
  return parts;
}

/** The part that a row shows: one with a new failure, or else with the gravest verdict. */
export function findShownPart(parts: readonly TimingOutcome[]): TimingOutcome {
  const fresh = parts.find(
    ({ failures, exitCode }) => exitCode !== undefined || failures.some(({ known }) => known.length === 0),
  );
  return fresh ?? parts.reduce((shown, part) => (compareVerdicts(part.verdict, shown.verdict) > 0 ? part : shown));
}

/** Such a row has only counts, which add up. */
export function joinParts(parts: readonly TimingOutcome[]): TimingOutcome {
  const shown = findShownPart(parts);
  if (parts.length === 1) return shown;
  const others = parts.filter((part) => part !== shown);
  const missed = parts.flatMap(({ breaks }) => breaks?.missed ?? []);
  const done = parts.flatMap(({ breaks }) => breaks?.done ?? []);
  return {
    ...shown,
    failures: [shown, ...others].flatMap(({ failures }) => failures),
    judged: [...new Set(parts.flatMap(({ judged }) => judged))],
    hits: sumHits(parts.flatMap(({ hits }) => hits ?? [])),
    parts: parts.map(({ seed, metrics = {}, chart }) => ({ seed, metrics, ...(chart && { chart }) })),
    metrics: addMetrics(parts.map(({ metrics = {} }) => metrics)),
    workCounts: shown.workCounts && [shown, ...others].flatMap(({ workCounts = [] }) => workCounts),
    breaks: { done, missed: [...new Set(missed)], shown: shown.breaks?.done ?? [] },
  };
}

function addMetrics(all: readonly Metrics[]): Metrics {
  const entries = all.flatMap((metrics) => Object.entries(metrics) as [string, Measurement][]);
  const sums = [...Map.groupBy(entries, ([metric]) => metric)].map(([metric, own]) => {
    const measurements = own.map(([, measured]) => measured);
    const [first] = measurements as [Measurement];
    const value = sumValues(measurements);
    if (first.byWork === undefined) return [metric, { ...first, value }] as const;
    const ofWork = Map.groupBy(
      measurements.flatMap(({ byWork = {} }) => Object.entries(byWork)),
      ([work]) => work,
    );
    const parts = [...ofWork].map(
      ([work, some]) => [work, { value: sumValues(some.map(([, part]) => part)) }] as const,
    );
    return [metric, measureByWork(first.unit, parts, value)] as const;
  });
  return Object.fromEntries(sums);
}

function sumValues(measurements: readonly WorkMeasurement[]): number {
  return measurements.reduce((sum, { value }) => sum + value, 0);
}
