import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, SentRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { CLAIMS, LEASES, MARKERS, REQUESTS, WORLD } from "../../group/views/views.ts";

/** A lease's end is known to a millisecond at each of two readings. */
const ROUNDING: Micros = 2_000;

/**
 * Judges every write that passes a node's gate, at its acceptance and at its acknowledgement, whether or not there is a rival. The same
 * goes for a new primary's wait for its predecessor.
 */
export class GatePasses implements TraceListener {
  readonly triggers = [
    "point:store.accept",
    "sent:kv.reply",
    "state:writable",
    "state:failover",
    "delivered:isolation.reply",
  ];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #leases;
  readonly #markers;
  readonly #requests;
  readonly #world;
  /** When a device last confirmed an isolation to each member. */
  readonly #isolatedAt: Float64Array;

  constructor(context: ClusterContext) {
    const { views, cluster } = context;
    this.#context = context;
    this.#claims = views.of(CLAIMS);
    this.#leases = views.of(LEASES);
    this.#markers = views.of(MARKERS);
    this.#requests = views.of(REQUESTS);
    this.#world = views.of(WORLD);
    this.#isolatedAt = new Float64Array(cluster.size).fill(-1);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0 || this.#context.cluster.of(member).promotion === "immediate") return;
    if (record.kind === "point") this.#judge(member, record, "accepted a write");
    else if (record.kind === "sent") this.#onReply(member, record);
    else if (record.kind === "delivered" && record.message["isConfirmed"] === true)
      this.#isolatedAt[member] = record.time;
    else if (record.kind === "state" && record.value === "yes") this.#onOpen(member, record);
    else if (record.kind === "state" && record.value === "primary") this.#onPrimary(member, record);
  }

  #onReply(member: number, record: SentRecord): void {
    const write = this.#requests.acknowledged(record.to, record.message);
    // With a halt lock, the primary's gate decides on the writes that a replica takes.
    if (write === undefined || this.#context.cluster.of(member).hasHaltLock) return;
    this.#judge(member, record, `acknowledged write ${write.client}#${write.seq}`);
  }

  #onPrimary(member: number, record: StateRecord): void {
    const although = this.#findLack(member, record.time);
    if (although !== undefined)
      reportStep(this.#context, record, {
        did: "became the primary",
        although,
        expected: "a leader with a lease and a marker",
      });
  }

  #onOpen(member: number, record: StateRecord): void {
    this.#judge(member, record, "opened its gate");
    const { promotion, election, leaseMs } = this.#context.cluster.of(member);
    if (promotion === "none" || election !== "raft") return;
    const electedAt = this.#claims.since(member, "role");
    const isIsolated = promotion === "isolate" && (this.#isolatedAt[member] as Micros) >= electedAt;
    if (isIsolated || record.time - electedAt >= this.#world.shortest(member, leaseMs)) return;
    reportStep(this.#context, record, {
      did: "opened its gate",
      although: `it was elected only at ${formatSeconds(electedAt)}, and its predecessor was not isolated`,
      expected: `a wait of one lease, ${leaseMs} ms`,
    });
  }

  #judge(member: number, record: TraceRecord, did: string): void {
    const coordinator = this.#claims.value(member, "coordinator");
    const isHealthy = coordinator === "healthy" || coordinator === "";
    const although = isHealthy ? this.#findLack(member, record.time) : `its coordinator was ${coordinator}`;
    if (although !== undefined) reportStep(this.#context, record, { did, although, expected: "a closed gate" });
  }

  /** Describes what the member lacks for a primary. A member without a coordinator reports too little to be judged. */
  #findLack(member: number, time: Micros): string | undefined {
    if (this.#claims.value(member, "coordinator") === "") return undefined;
    if (!this.#claims.isLeader(member)) return "it did not lead";
    const fence = this.#claims.value(member, "fence");
    if (fence !== "open") return `it had fence=${fence}`;
    if (this.#markers.primary(member).durable === "absent") return "its .primary was not on its disk";
    if (this.#context.cluster.isStatic) return undefined;
    const hasLease = this.#leases.mayBeHeld(member, time) && time < this.#leases.deadline(member) + ROUNDING;
    return hasLease ? undefined : "it held no lease";
  }
}
