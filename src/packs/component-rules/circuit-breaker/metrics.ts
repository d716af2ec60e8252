// The two costs of a breaker: the calls that it lets fail, and the time for which it refuses calls that would succeed.
import { mayUseComponent } from "../../../lab/checkers/facts.ts";
import { impairmentsView, type Impairment, type Impairments } from "../../../lab/checkers/faults/impairments.ts";
import { findLargest, IDLE, type Meter, type MeterFold } from "../../../lab/checkers/meter.ts";
import type { MetricValue, MetricValues } from "../../../lab/checkers/meter.ts";
import { intOf } from "../../../lab/checkers/views/fields.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { BREAKER_TRIGGERS, breakerName } from "./breaker-view.ts";

interface Opening {
  /** The start of the failed call that opened it. */
  readonly failedAt: Micros;
  readonly from: Micros;
  /** A breaker records `half-open` only at the next call, but would admit one after its recovery timeout. */
  to: Micros;
}

interface Breaker {
  readonly node: string;
  recoveryTimeout: Micros;
  readonly calls: Map<number, Micros>;
  failedAt: Micros;
  readonly openings: Opening[];
}

class BreakerFold implements MeterFold {
  readonly triggers = BREAKER_TRIGGERS;
  readonly #breakers = new Map<string, Breaker>();
  readonly #impairments: Impairments;
  #failedCalls = 0;

  constructor(impairments: Impairments) {
    this.#impairments = impairments;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state" && record.kind !== "point") return;
    const { node } = record;
    const breaker = this.#breakers.getOrInsertComputed(`${node} ${breakerName(record)}`, (): Breaker => {
      return { node, recoveryTimeout: Infinity, calls: new Map(), failedAt: 0, openings: [] };
    });
    if (record.kind === "state") this.#onChange(breaker, record);
    else this.#onPoint(breaker, record);
  }

  #onChange(breaker: Breaker, { value, time, fields }: StateRecord): void {
    const last = breaker.openings.at(-1);
    if (last !== undefined) last.to = Math.min(last.to, time);
    if (value === "open" && fields["isManual"] !== true)
      breaker.openings.push({ failedAt: breaker.failedAt, from: time, to: time + breaker.recoveryTimeout });
  }

  #onPoint(breaker: Breaker, { name, time, fields }: PointRecord): void {
    const id = intOf(fields["id"]);
    if (name === "breaker.config") breaker.recoveryTimeout = Number(fields["recoveryTimeoutMs"] ?? Infinity) * 1_000;
    else if (name === "breaker.call") breaker.calls.set(id, time);
    else if (name === "breaker.result") {
      const begunAt = breaker.calls.get(id);
      breaker.calls.delete(id);
      if (fields["result"] !== "failure" && fields["result"] !== "timeout") return;
      breaker.failedAt = begunAt ?? time;
      this.#failedCalls++;
    }
  }

  read(now: Micros): MetricValues {
    if (this.#breakers.size === 0) return {};
    const times = [...this.#breakers.values()].map((breaker) => this.#measureNeedless(breaker, now));
    return { "failed-calls": { value: this.#failedCalls }, "stayed-open": findLargest(times) };
  }

  /** The records do not name a breaker's target. It counts as back while nothing is broken that may have failed the last call. */
  #measureNeedless({ node, openings }: Breaker, now: Micros): MetricValue {
    let candidates = this.#impairments.all.filter(
      (span) => span.kind !== "clock" && (span.kind !== "link" || span.node === node),
    );
    const firstAt = candidates[0]?.from ?? Infinity;
    let total: MetricValue = IDLE;
    for (const { failedAt, from, to } of openings.filter((opening) => opening.from >= firstAt)) {
      candidates = candidates.filter((span) => span.to >= failedAt);
      const end = Math.min(to, now);
      const needless = measureUncovered({ from, to: end }, selectCauses(candidates, from, end));
      if (needless > 0 || total !== IDLE)
        total = { value: total.value + needless, ...(to > now && needless > 0 && { isOpen: true }) };
      else if (to <= now) total = { value: 0 };
    }
    return total;
  }
}

/** A cut link of the caller explains its failures better than a fault elsewhere does. */
function selectCauses(spans: readonly Impairment[], openedAt: Micros, end: Micros): Impairment[] {
  const begun = spans.filter(({ from }) => from < end);
  const isCut = begun.some(({ kind, from }) => kind === "link" && from <= openedAt);
  return isCut ? begun.filter(({ kind }) => kind === "link") : begun;
}

/** @param spans  In the order of their starts, all of which are before `to`. */
function measureUncovered({ from, to }: Pick<Opening, "from" | "to">, spans: readonly Impairment[]): Micros {
  let uncovered = 0;
  let at = from;
  for (const span of spans) {
    uncovered += Math.max(0, span.from - at);
    at = Math.max(at, span.to);
  }
  return uncovered + Math.max(0, to - at);
}

export const breakerMeter: Meter = {
  metrics: {
    "failed-calls": {
      unit: "count",
      title: "Calls that a breaker let through and that failed",
      component: "circuit breaker",
    },
    "stayed-open": {
      unit: "us",
      title: "Time that a breaker stayed open after its target was back",
      component: "circuit breaker",
    },
  },
  view: defineView((views) => new BreakerFold(views.of(impairmentsView))),
  applies: (run) => mayUseComponent(run, "breaker"),
};
