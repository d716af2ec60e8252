// The format of recorded timings: one line of JSON for each row of each variant of a program.
import { measureByWork, type Measurement, type MetricUnit } from "../../../src/results/metrics.ts";
import type { TimingOutcome } from "../../../src/suite/suite.ts";
import type { Variant } from "./generate.ts";

/** A metric, its unit, its work or "", the gap of that work, and its value in each timing. Times are in ms, and one value stands for all. */
type Column = [string, MetricUnit, string, number, (number | null)[]];

export interface RecordedRow extends Variant {
  readonly program: string;
  readonly row: string;
  readonly timings: number;
  /** Of a row whose length varies, µs. */
  readonly length?: number;
  readonly lengthMax?: number;
  readonly requestRate: number;
  /** The mean outage of the planned timings by the program's own log, in seconds. */
  readonly truth: number;
  /** The first letter of each timing's verdict. */
  readonly verdicts: string;
  readonly columns: readonly Column[];
}

const VERDICTS = ["passed", "warned", "failed", "inconclusive", "not-exercised"] as const;
const scaleOf = (unit: MetricUnit) => (unit === "us" ? 1_000 : 1);

export function packRow(outcomes: readonly TimingOutcome[], truths: readonly number[]) {
  const columns = new Map<string, Column>();
  for (const [i, { metrics = {} }] of outcomes.entries())
    for (const [metric, whole] of Object.entries(metrics) as [string, Measurement][])
      for (const [work, part] of Object.entries(whole.byWork ?? { "": whole })) {
        const gap = "gap" in part ? Math.round((part.gap ?? 0) / 1_000) : 0;
        const column = columns.get(metric + work) ?? [metric, whole.unit, work, gap, outcomes.map(() => null)];
        column[4][i] = whole.isOfDeployment ? 0 : Math.round(part.value / scaleOf(whole.unit));
        columns.set(metric + work, column);
      }
  for (const [, , , , values] of columns.values()) if (new Set(values).size === 1) values.length = 1;
  const first = truths.slice(0, 8);
  const truth = Number((first.reduce((sum, value) => sum + value, 0) / first.length).toFixed(2));
  return { truth, verdicts: outcomes.map(({ verdict }) => verdict[0]).join(""), columns: [...columns.values()] };
}

/** Only costs are scored, so no timing has a failure. */
export function unpackRow({ verdicts, columns }: RecordedRow): TimingOutcome[] {
  return verdicts.split("").map((letter, i) => {
    const metrics: Record<string, Measurement> = {};
    for (const [metric, unit, work, gap, values] of columns) {
      const value = values[values.length === 1 ? 0 : i];
      if (value === null || value === undefined) continue;
      const part = { value: value * scaleOf(unit), ...(gap > 0 && { gap: gap * 1_000 }) };
      const others = Object.entries(metrics[metric]?.byWork ?? {});
      metrics[metric] = work === "" ? { ...part, unit } : measureByWork(unit, [...others, [work, part]]);
    }
    const verdict = VERDICTS.find((name) => name.startsWith(letter))!;
    return { verdict, seed: String(i + 1), failures: [], judged: [], metrics };
  });
}
