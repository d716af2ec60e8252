import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { CLAIMS, LEASES, LOGS, WORLD } from "../../group/views/views.ts";

/**
 * A leader has a lease only after it has committed an entry of its term, and steps down when that lease runs out.
 *
 * The order to campaign overrides the voters' promises. So a leader gives its lease up before it sends one, and earns it again only by a
 * message that reports to the voters the end of the transfer.
 */
export class LeaderLeases implements TraceListener {
  readonly triggers = ["point:raft.transfer", "state:lease", "state:process"];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #leases;
  readonly #logs;
  readonly #world;
  /** End of each member's last transfer; `Infinity` during one. */
  readonly #endedAt: Float64Array;
  /** The last end of each member's lease outside a transfer. */
  readonly #expiries: (StateRecord | undefined)[] = [];
  readonly #stepDowns: readonly Deadline[];

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#leases = context.views.of(LEASES);
    this.#logs = context.views.of(LOGS);
    this.#world = context.views.of(WORLD);
    this.#endedAt = new Float64Array(context.cluster.size).fill(-Infinity);
    const timetable = context.views.timetable();
    this.#stepDowns = context.cluster.ids.map((_, member) =>
      timetable.create((due) => this.#requireStepDown(member, due)),
    );
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point") this.#onTransfer(member, record);
    else if (record.kind === "state" && record.value === "valid") this.#onLease(member, record);
    else if (record.kind === "state" && record.value === "expired") this.#onExpiry(member, record);
    else if (record.kind === "state" && record.value === "down") this.#endedAt[member] = -Infinity;
  }

  #onTransfer(member: number, record: PointRecord): void {
    const { outcome } = record.fields;
    this.#endedAt[member] = outcome === "started" || outcome === "sent" ? Infinity : record.time;
    if (outcome !== "sent") return;
    const target = textOf(record.fields["target"]);
    const number = this.#context.cluster.number(target);
    const last = this.#logs.length(member);
    const did = `asked ${target} to take over`;
    if (this.#leases.isHeld(member, record.time))
      reportStep(this.#context, record, {
        did,
        although: "it still held its lease",
        expected: "no lease during a transfer",
      });
    // A target that has restarted may have lost what it acknowledged, by a fault of its disk.
    else if (number >= 0 && this.#world.upSince(number) === 0 && this.#logs.length(number) < last)
      reportStep(this.#context, record, {
        did,
        although: `${target} lacked entry ${last}`,
        expected: "a target with the whole log",
      });
  }

  #onExpiry(member: number, record: StateRecord): void {
    if (this.#context.cluster.of(member).election !== "raft" || this.#endedAt[member] === Infinity) return;
    this.#expiries[member] = record;
    this.#stepDowns[member]?.arm(record.time + this.#stepDownLimit(member));
  }

  #stepDownLimit(member: number): Micros {
    const { electionTimeoutMs, heartbeatMs } = this.#context.cluster.of(member);
    return this.#world.longest(member, electionTimeoutMs + 2 * heartbeatMs);
  }

  /** A leader without a lease is silent, so no quorum answers it any more. */
  #requireStepDown(member: number, due: Micros): void {
    const { id, node, time, fields } = this.#expiries[member] as StateRecord;
    const stillLeads = this.#claims.isLeader(member) && this.#claims.term[member] === fields["term"];
    // Its clock may have become slower meanwhile.
    const hadTime = due - Math.max(time, this.#world.runningSince(member)) >= this.#stepDownLimit(member);
    if (!stillLeads || !hadTime) return;
    const step = {
      did: "still led",
      although: `its lease had ended at ${formatSeconds(time)}`,
      expected: "a step-down within one election timeout",
    };
    reportStep(this.#context, { id, node, time: due }, step);
  }

  #onLease(member: number, record: StateRecord): void {
    if (this.#context.cluster.of(member).election !== "raft") return;
    const term = intOf(record.fields["term"]);
    const did = `took a lease of term ${term}`;
    if (term === this.#expiries[member]?.fields["term"])
      reportStep(this.#context, record, {
        did,
        although: "its lease of that term had ended",
        expected: "a new election first",
      });
    else if (this.#claims.isLeader(member) && this.#logs.committedTerm(this.#logs.commit(member)) !== term)
      reportStep(this.#context, record, {
        did,
        although: "it had committed no entry of that term",
        expected: "a lease only after the first commit",
      });
    else this.#judgeStart(member, record);
  }

  #judgeStart(member: number, record: StateRecord): void {
    const endedAt = this.#endedAt[member] as Micros;
    const usedMs = this.#context.cluster.of(member).leaseMs - intOf(record.fields["leftMs"]);
    if (record.time - this.#world.shortest(member, usedMs) >= endedAt) return;
    reportStep(this.#context, record, {
      did: `took a lease that began ${usedMs} ms earlier`,
      although: endedAt === Infinity ? "it was handing over" : `it was handing over until ${formatSeconds(endedAt)}`,
      expected: "a lease only from messages sent after the transfer",
    });
  }
}
