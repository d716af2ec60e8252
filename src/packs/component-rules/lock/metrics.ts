// The metrics of locks, from the leases of a run. So they cover the locks of other libraries too.
import { mayUseComponent } from "../../../lab/checkers/facts.ts";
import { impairmentsView, type Impairments } from "../../../lab/checkers/faults/impairments.ts";
import { findLargest, IDLE, type Meter, type MeterFold } from "../../../lab/checkers/meter.ts";
import type { MetricValue, MetricValues } from "../../../lab/checkers/meter.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import { leasesView, type Leases } from "../../../service/leases.ts";
import type { Micros, RecordId, TraceRecord } from "../../../trace/record.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";

class LockFold implements MeterFold {
  readonly triggers = ["state:lock>*", "point:lock.expire"];
  /** The record of each grant, by its token. */
  readonly #grants = new Map<unknown, RecordId>();
  /** The grants that have expired on their server. */
  readonly #expired = new Set<RecordId | undefined>();
  readonly #leases: Leases;
  readonly #impairments: Impairments;

  constructor(leases: Leases, impairments: Impairments) {
    this.#leases = leases;
    this.#impairments = impairments;
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#expired.add(this.#grants.get(record.fields["token"]));
    else if (record.kind === "state" && record.value === "held")
      this.#grants.getOrInsertComputed(record.fields["token"], () => record.id);
  }

  read(now: Micros): MetricValues {
    const locks = this.#leases.all.filter((lease) => lease.kind === "lock" && this.#leases.isLock(lease));
    if (locks.length === 0) return {};
    const wanted = new Set(this.#leases.denials.map(({ key }) => key));
    const abandoned = locks.filter((lease) => this.#isAbandoned(lease));
    // A release that never reaches the server keeps the next holder waiting too.
    const unreleased = locks.filter(
      ({ ended, granted }) => ended?.reason === "released" && this.#expired.has(granted.record),
    );
    // Redlock holds one lock on several servers, under one random value.
    const lost = abandoned
      .filter(hasLivingHolder)
      .map(({ evidence, key, owner, granted }) => `${key} ${evidence === "guessed" ? owner : granted.record}`);
    return {
      handover: findLargest([...abandoned, ...unreleased].map((lease) => this.#measureHandover(lease, wanted, now))),
      "lost-locks": { value: new Set(lost).size },
      "two-holders": { value: abandoned.reduce((most, lease) => Math.max(most, this.#measureOverlap(lease, now)), 0) },
    };
  }

  /** True for a lock that ended without a release, unless its holder never meant to release it. */
  #isAbandoned(lease: HeldLease): boolean {
    const { ended, overtaken, exited, noticed, released, evidence, node } = lease;
    const end = ended ?? overtaken ?? exited;
    if (end === undefined || ended?.reason === "released") return false;
    if (evidence !== "guessed" || (noticed ?? released ?? exited) !== undefined) return true;
    return this.#impairments.findOnset(node, findRenewal(lease), end.time) !== undefined;
  }

  /** The time for which a holder ran and counted on its lock, while another node had it. */
  #measureOverlap({ node, next, noticed, released, exited }: HeldLease, now: Micros): Micros {
    if (next === undefined || next.node === node) return 0;
    const from = next.granted.time;
    const to = Math.min(...[noticed, released, exited].map((end) => end?.time ?? now));
    if (to <= from) return 0;
    const pauses = this.#impairments.all.filter((span) => span.kind === "process" && span.node === node);
    return pauses.reduce(
      (left, span) => left - Math.max(0, Math.min(to, span.to) - Math.max(from, span.from)),
      to - from,
    );
  }

  #measureHandover(lease: HeldLease, wanted: ReadonlySet<string>, now: Micros): MetricValue {
    const { node, key, next, previous, scope, ended, exited } = lease;
    const renewedAt = findRenewal(lease);
    const endedAt = Math.min(ended?.time ?? now, exited?.time ?? now, next?.granted.time ?? now);
    const onset = this.#impairments.findOnset(node, renewedAt, endedAt) ?? renewedAt;
    if (next !== undefined) return { value: Math.max(0, next.granted.time - onset) };
    // Nobody may ever ask again for the lock of one order.
    const isWanted = previous !== undefined || scope === "process" || wanted.has(key);
    return isWanted ? { value: now - onset, isOpen: true } : IDLE;
  }
}

function findRenewal({ renewed, granted }: HeldLease): Micros {
  return (renewed ?? granted).time;
}

function hasLivingHolder({ ended, overtaken, exited }: HeldLease): boolean {
  return exited === undefined || ((ended ?? overtaken)?.time ?? Infinity) < exited.time;
}

export const lockMeter: Meter = {
  metrics: {
    handover: { unit: "us", title: "Time of a lock's handover", component: "distributed lock" },
    "lost-locks": { unit: "count", title: "Locks that a living holder lost", component: "distributed lock" },
    "two-holders": { unit: "us", title: "Time with two holders of a lock", component: "distributed lock" },
  },
  view: defineView((views) => new LockFold(views.of(leasesView), views.of(impairmentsView))),
  applies: (run) => mayUseComponent(run, "lock"),
};
