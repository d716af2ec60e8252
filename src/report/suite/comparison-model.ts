// How the metrics of a sweep spread over its seeds and settings, as the console and the page show it.
import { formatNumber, type MetricDefinition, type MetricUnit } from "../../results/metrics.ts";
import { formatSeconds } from "../../text/units.ts";
import { listWords, plural } from "../../text/words.ts";

/** The runs of one scenario, or of all variants of its matrix. */
export interface Comparison {
  readonly name: string;
  readonly about: string | undefined;
  /** Empty for a scenario that varies nothing. It has one row. */
  readonly settings: readonly string[];
  /** False for the values of `plan.vary`, which share the seeds out among them. */
  readonly hasSameSeeds: boolean;
  readonly metrics: readonly ComparedMetric[];
  /** The metrics that are left out, because no run had a value above 0. */
  readonly zeros: readonly string[];
  /** The metrics that were asked for, and that no run has. */
  readonly unmeasured: readonly string[];
  /** The settings that changed nothing in any run. */
  readonly inert: readonly string[];
  readonly rows: readonly ComparedRow[];
}

export interface ComparedMetric extends MetricDefinition {
  readonly name: string;
}

export interface ComparedRow {
  /** One for each setting. */
  readonly values: readonly string[];
  /** The index of its scenario in the sweep. */
  readonly index: number;
  readonly counts: { readonly passed: number; readonly failed: number; readonly inconclusive: number };
  /** The rule or expectation that most of its other runs did not pass, and the first such run. */
  readonly failure: { readonly name: string; readonly seed: string; readonly command: string } | undefined;
  /** One for each metric. */
  readonly cells: readonly ComparedCell[];
}

export interface ComparedCell {
  /** Absent if no run had a value. */
  readonly figures?: {
    readonly least: number;
    readonly median: RunPoint;
    readonly p95: RunPoint;
    readonly worst: RunPoint;
  };
  /** Runs in which the awaited event never came, and runs with nothing to measure. */
  readonly never: number;
  readonly none: number;
  /** A bounded selection of its other runs. */
  readonly points: readonly RunPoint[];
}

export interface RunPoint {
  readonly value: number;
  /** True if the value is a lower bound. */
  readonly isOpen: boolean;
  readonly isFailed: boolean;
  readonly seed: string;
  readonly command: string;
}

/** `0.393 s`, `≥ 6.000 s` or `12`. */
export function formatPoint({ value, isOpen }: Pick<RunPoint, "value" | "isOpen">, unit: MetricUnit): string {
  return `${isOpen ? "≥ " : ""}${unit === "us" ? formatSeconds(value) : formatNumber(value)}`;
}

/** `never came in 3 runs`, and the like. */
export function describeGaps({ never, none }: ComparedCell): string {
  const parts = [
    never === 0 ? "" : `never ended in ${plural(never, "run")}`,
    none === 0 ? "" : `none in ${plural(none, "run")}`,
  ];
  return parts.filter((part) => part !== "").join(", ");
}

/** Sentences that a reader must not miss. */
export function listCautions({ inert, unmeasured }: Comparison): string[] {
  return [
    ...inert.map((name) => `${name} changed nothing in any run. Check its name, and that the program reads it.`),
    ...(unmeasured.length === 0 ? [] : [`No run measured ${listWords(unmeasured)}.`]),
  ];
}
