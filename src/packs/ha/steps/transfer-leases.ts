import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../trace/units.ts";
import type { ClusterContext } from "../rule.ts";
import { LEASES, LOGS, WORLD } from "../views/views.ts";

/**
 * The order to campaign overrides the voters' promises. So a leader gives its lease up before it sends one, and earns it again only by a
 * message that reports to the voters the end of the transfer.
 */
export class TransferLeases implements TraceListener {
  readonly triggers = ["point:raft.transfer", "state:lease", "state:process"];
  readonly #context: ClusterContext;
  readonly #leases;
  readonly #logs;
  readonly #world;
  /** End of each member's last transfer; `Infinity` during one. */
  readonly #endedAt: Float64Array;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#leases = context.views.of(LEASES);
    this.#logs = context.views.of(LOGS);
    this.#world = context.views.of(WORLD);
    this.#endedAt = new Float64Array(context.cluster.size).fill(-Infinity);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    if (member < 0) return;
    if (record.kind === "point") this.#onTransfer(member, record);
    else if (record.kind === "state" && record.value === "valid") this.#onLease(member, record);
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

  #onLease(member: number, record: StateRecord): void {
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
