// What the faults of a run have cost. Metrics are derived from the records, so they change no digest. Lower is better.
import { formatSeconds } from "./units.ts";
import { formatCount, plural } from "./words.ts";

/** `us`: microseconds of simulated time. */
export type MetricUnit = "requests" | "us" | "count";

export const METRIC_UNITS = {
  unserved: "requests",
  downtime: "us",
  recovery: "us",
  lost: "count",
  repeated: "count",
  delay: "us",
} as const;

/** The value of one metric in one run. */
export interface Measurement {
  readonly value: number;
  readonly unit: MetricUnit;
  /** True if the outage had not ended when the measurement did, so that the value is a lower bound. */
  readonly isOpen?: true;
  /** The work that decided the value, such as `POST /orders`. */
  readonly of?: string;
}

/** The measurements of a run by the names of their metrics. One that was not measured is absent. */
export type Metrics = Readonly<Partial<Record<string, Measurement>>>;

/** `62 requests`, or `at least 31.000 s`. */
export function formatMeasurement({ value, unit, isOpen }: Measurement): string {
  const count = unit === "requests" ? plural(value, "request") : formatCount(value);
  return `${isOpen === true ? "at least " : ""}${unit === "us" ? formatSeconds(value) : count}`;
}

/** `unserved 62 requests, downtime 31.000 s (GET /quote), recovery 27.000 s` */
export function formatMetrics(metrics: Metrics): string {
  const parts = Object.entries(metrics).flatMap(([name, measured]) =>
    measured === undefined
      ? []
      : `${name} ${formatMeasurement(measured)}${measured.of === undefined ? "" : ` (${measured.of})`}`,
  );
  return parts.join(", ");
}

/** The label of a measurement is a user's text, which may have a secret. */
export function withoutLabels(metrics: Metrics): Metrics {
  const entries = Object.entries(metrics) as [string, Measurement][];
  return Object.fromEntries(entries.map(([name, { of: _, ...bare }]) => [name, bare]));
}
