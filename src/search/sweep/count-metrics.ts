// What a sweep keeps of the metrics and the settings of one run.
import { nameSettings } from "../../lab/scenario/matrix.ts";
import type { LoadedScenario, ScenarioInput, ShownSetting } from "../../lab/scenario/model.ts";
import { formatChoice, variationsOf } from "../../lab/scenario/variation.ts";
import { findScenarioSecrets } from "../../lab/secrets/scenario-secrets.ts";
import { isInconclusive } from "../../results/findings.ts";
import { OUTAGE_TITLES, type Measurement } from "../../results/metrics.ts";
import type { RunResult } from "../../results/result.ts";
import type { RunNumber } from "../../examine/failure/failure.ts";
import { createDistribution, type Distributions } from "./distribution.ts";
import { hashPair, type RunStatistics } from "./statistics.ts";

/** A plan that varies one setting gets a row for each value, up to this many. */
const DRAWN_ROWS_MAX = 16;

export function countMetrics(
  loaded: LoadedScenario,
  { place, result }: { readonly place: RunNumber; readonly result: RunResult },
): Pick<RunStatistics, "metrics" | "drawn" | "seedDigest"> {
  const isFailed = result.exitCode !== 0 && !isInconclusive(result.outcome);
  const definitions = loaded.scenario.catalog.names.metrics ?? new Map<string, never>();
  const names = [...definitions.keys(), ...Object.keys(OUTAGE_TITLES)];
  const metrics: Distributions = Object.fromEntries(
    (Object.entries(result.metrics ?? {}) as [string, Measurement][]).map(([name, measured]) => {
      const title = definitions.get(name)?.title ?? OUTAGE_TITLES[name] ?? name;
      const order = names.includes(name) ? names.indexOf(name) : names.length;
      return [name, createDistribution(measured, { place, isFailed, title, order })];
    }),
  );
  const counted = {
    ...(Object.keys(metrics).length > 0 && { metrics }),
    ...(loaded.variant && { seedDigest: hashPair(result.seed, result.digest) }),
  };
  const [only, another] = variationsOf(loaded.input);
  const [setting] = listDrawn(loaded, result);
  if (only === undefined || setting === undefined || another !== undefined || only.choices.length > DRAWN_ROWS_MAX)
    return counted;
  const choice = formatChoice(readDrawn(result)?.[only.place]);
  const order = only.choices.findIndex((other) => formatChoice(other) === choice);
  const verdict = result.exitCode === 0 ? "passed" : isFailed ? "failed" : "inconclusive";
  return { ...counted, drawn: { [nameSettings([setting])]: { setting, order, verdicts: { [verdict]: 1 }, metrics } } };
}

/** The values that a run drew for `plan.vary`. */
export function listDrawn({ input }: LoadedScenario, result: RunResult): ShownSetting[] {
  const drawn = readDrawn(result);
  if (drawn === undefined) return [];
  const { maskValues } = findScenarioSecrets(result.scenario);
  return variationsOf(input).map(({ place, label }) => ({
    name: label,
    value: maskValues(formatChoice(drawn[place])),
  }));
}

function readDrawn({ scenario }: RunResult): ScenarioInput["drawn"] {
  return (scenario as Partial<ScenarioInput>).drawn;
}
