import { CLOCKS_AGREE, ONE_PRIMARY, SERVER_KEEPS_GRANT } from "../../lock/assumptions.ts";
import { ELECTION_IS_AWAKE, FenceWriters } from "./fence-writers.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { CLAIMS, LEASES, WORLD, CLUSTER_TICKS } from "../../group/views/views.ts";
import { defineClusterRule, type ClusterContext, DATABASE } from "../../group/rule.ts";
import { GatePasses } from "../steps/gate-passes.ts";
import { ON_TIME, LEASE_ASSUMPTIONS } from "../../group/assumptions.ts";
import { SERVER_LOSSES } from "../../lock/server-losses.ts";
import type { Assumption } from "../../../../lab/checkers/assumption.ts";
import type { Violation } from "../../../../results/verdict.ts";

/** Time limit for fencing if the scenario sets no bound. */
const FENCE_LATENCY: Micros = 250_000;

const OLD_PRIMARY_RUNS: Assumption = {
  text: "With leases off, an old primary runs at its normal speed while it has to notice its successor.",
  brokenBy: ["pause", "delay", "process-end"],
};

interface Accepted {
  readonly epoch: number;
  readonly node: number;
  readonly record: number;
  readonly time: Micros;
}

/**
 * With leases, a node may write from `writable=yes` until it says no, its process ends, or its lease ends in true time. Without
 * them only its own word ends it, and two may overlap for two election timeouts, one poll and the time of a fence, counted while both run. Writes that
 * the gates accepted are held against the epochs that other gates accepted before.
 */
export const singlePrimary = defineClusterRule("single-primary", {
  invariant: "I08",
  title: "At most one node may write",
  headline: "Two nodes could write at once",
  rule: "At most one node can write at any moment.",
  details: [
    "A node can write if it is the leader, is not fenced, holds a lease, and has waited for the previous leader.",
    'With `leases: "off"`, two nodes may overlap after a partition. The limit is two election timeouts, plus one poll period, plus 250 ms.',
    "In your own service, a `WriteFence` must refuse writes once another node has opened its fence in a newer epoch. No two nodes may open theirs in the same epoch.",
    "Under `SplitBrainDetector.watch`, no write is needed: a running node fails if its fence would still pass one after two polls.",
  ],
  takesBound: true,
  needs: ["state:writable", ...DATABASE],
  assumptions: [
    ...LEASE_ASSUMPTIONS,
    ON_TIME,
    OLD_PRIMARY_RUNS,
    SERVER_KEEPS_GRANT,
    ONE_PRIMARY,
    CLOCKS_AGREE,
    ELECTION_IS_AWAKE,
  ],
  live: "timing",
  triggers: [
    "state:writable",
    "point:store.accept",
    "state:process",
    "state:fence",
    "point:fence.pass",
    "point:fence.gate",
    "fault",
  ],
  create(context) {
    const gates = context.cluster.usesLeases ? new Strict(context) : new Compat(context);
    if (!context.cluster.isService || !context.cluster.has("fence")) return gates;
    const fences = new FenceWriters(context);
    return {
      on(record) {
        gates.on(record);
        fences.on(record);
      },
      end: (endTime) => fences.end(endTime),
    };
  },
});

class Strict implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #leases;
  #newest: Accepted | undefined;

  constructor(context: ClusterContext) {
    this.#context = context;
    context.views.of(SERVER_LOSSES);
    if (context.run.isLive === true && context.cluster.has("database"))
      context.unchecked("each write against the gate of its own node, because the run was live");
    else if (context.cluster.has("database")) context.views.addStep(new GatePasses(context));
    else if (!context.cluster.isService)
      context.unchecked(
        "each write against the gate of its own node, because no node publishes the event database.config",
      );
    this.#claims = context.views.of(CLAIMS);
    this.#leases = context.views.of(LEASES);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point" && record.name === "store.accept") this.#onAccept(member, record);
    else if (record.kind !== "state" || record.key !== "writable" || record.value !== "yes") return;
    else this.#rivals(member, record, "may write");
  }

  #onAccept(member: number, record: PointRecord): void {
    const epoch = intOf(record.fields["epoch"]);
    const newest = this.#newest;
    if (newest !== undefined && epoch < newest.epoch && newest.node !== member) {
      this.#context.judged();
      this.#context.violated(describeStaleAccept(this.#context, record, newest, 0));
      return;
    }
    if (newest === undefined || epoch > newest.epoch)
      this.#newest = { epoch, node: member, record: record.id, time: record.time };
    this.#rivals(member, record, "accepted a write");
  }

  #rivals(member: number, record: TraceRecord, what: string): void {
    this.#context.judged();
    for (let other = 0; other < this.#context.cluster.size; other++) {
      if (other === member || this.#claims.value(other, "writable") !== "yes") continue;
      // A node that never had a lease has only its own word.
      const until = this.#leases.term(other) < 0 ? Infinity : this.#leases.until(other, record.time);
      if (until <= record.time) continue;
      const id = this.#context.cluster.id(other);
      this.#context.violated(
        {
          record: record.id,
          time: record.time,
          nodes: [id, record.node],
          message: `${record.node} ${what} at ${formatSeconds(record.time)} while ${id} may write since ${formatSeconds(this.#claims.since(other, "writable"))}${until === Infinity ? "" : ` and until its lease ends at ${formatSeconds(until)}`}`,
          expected: "one node that may write",
          observed: `${id} and ${record.node}`,
          related: [this.#claims.record(other, "writable")],
        },
        ...this.#leases.exposeLateHolder(other, record.time),
      );
    }
  }
}

class Compat implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #world;
  readonly #limit: Micros;
  readonly #deadline;
  /** Running time that two nodes have overlapped in this incident, and since when they do now. */
  #overlapped: Micros = 0;
  #overlapSince: Micros = Infinity;
  #incidentSince: Micros = 0;
  #pair: readonly [number, number] = [-1, -1];
  #newest: Accepted | undefined;

  constructor(context: ClusterContext) {
    const { cluster, views } = context;
    this.#context = context;
    this.#claims = views.of(CLAIMS);
    this.#world = views.of(WORLD);
    this.#limit = context.bound(2 * cluster.electionTimeout + cluster.poll + FENCE_LATENCY);
    this.#deadline = views.timetable(CLUSTER_TICKS).create((due) => this.#tooLong(due));
    context.awaits(this.#deadline, "one of two primaries to stop");
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point") {
      if (record.name === "store.accept") this.#onAccept(member, record);
      return;
    }
    if (record.kind !== "state" || record.key === "fence") return;
    if (record.key === "writable" && record.value === "yes") this.#context.judged();
    this.#measure(record.time);
  }

  #onAccept(member: number, record: PointRecord): void {
    const epoch = intOf(record.fields["epoch"]);
    const newest = this.#newest;
    this.#context.judged();
    if (newest === undefined || epoch > newest.epoch) {
      this.#newest = { epoch, node: member, record: record.id, time: record.time };
    } else if (epoch < newest.epoch && newest.node !== member && record.time - newest.time > this.#limit) {
      const from = record.time - this.#limit;
      const wasHeldUp = this.#world.runningSince(member) >= from;
      const exposures = wasHeldUp ? [{ assumption: OLD_PRIMARY_RUNS, nodes: [record.node], from }] : [];
      this.#context.violated(describeStaleAccept(this.#context, record, newest, this.#limit), ...exposures);
    }
  }

  /** Starts or stops the clock of an overlap after any change. */
  #measure(time: Micros): void {
    const writers = this.#writers();
    const isOverlap = writers.length > 1;
    if (isOverlap && this.#overlapSince === Infinity) {
      if (this.#overlapped === 0) this.#incidentSince = time;
      this.#overlapSince = time;
      this.#pair = [writers[0] as number, writers[1] as number];
      this.#deadline.arm(time + this.#limit - this.#overlapped);
    } else if (!isOverlap && this.#overlapSince !== Infinity) {
      this.#overlapped += time - this.#overlapSince;
      this.#overlapSince = Infinity;
      this.#deadline.cancel();
    }
    // The incident is over when one of the two has said no itself.
    if (!isOverlap && !this.#pair.every((one) => one >= 0 && this.#claims.value(one, "writable") === "yes"))
      this.#overlapped = 0;
  }

  #writers(): number[] {
    return this.#context.cluster.ids.flatMap((_, member) =>
      this.#claims.value(member, "writable") === "yes" && this.#world.isRunning(member) ? [member] : [],
    );
  }

  #tooLong(due: Micros): void {
    const [a, b] = this.#pair.map((one) => this.#context.cluster.id(one)) as [string, string];
    const late =
      this.#claims.since(this.#pair[0], "writable") > this.#claims.since(this.#pair[1], "writable")
        ? this.#pair[0]
        : this.#pair[1];
    const early = late === this.#pair[0] ? this.#pair[1] : this.#pair[0];
    this.#context.violated({
      record: this.#claims.record(late, "writable"),
      time: due,
      nodes: [a, b],
      message: `${a} and ${b} could both write from ${formatSeconds(this.#incidentSince)} on. With leases off, that may last ${formatSeconds(this.#limit)}, but at ${formatSeconds(due)} ${this.#context.cluster.id(early)} had still not stopped`,
      expected: `an overlap of at most ${formatSeconds(this.#limit)}`,
      observed: `an overlap of more than ${formatSeconds(this.#limit)}`,
    });
  }
}

function describeStaleAccept(context: ClusterContext, record: PointRecord, newest: Accepted, limit: Micros): Violation {
  const other = context.cluster.id(newest.node);
  const epoch = intOf(record.fields["epoch"]);
  return {
    record: record.id,
    time: record.time,
    nodes: [other, record.node],
    message: `${record.node} accepted a write of epoch ${epoch} at ${formatSeconds(record.time)}, but ${other} has accepted writes of epoch ${newest.epoch} since ${formatSeconds(newest.time)}`,
    expected:
      limit === 0
        ? `no write of an epoch below ${newest.epoch}`
        : `none of an epoch below ${newest.epoch} later than ${formatSeconds(newest.time + limit)}`,
    observed: `epoch ${epoch}`,
    related: [newest.record],
    facts: { epoch, otherEpoch: newest.epoch },
  };
}
