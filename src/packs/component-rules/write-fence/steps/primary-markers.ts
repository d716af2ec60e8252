import { intOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { type RowHead, rowReader } from "../../../../trace/rows.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { PING_SENT } from "../../group/views/layouts.ts";
import { CLAIMS, MARKERS, WORLD } from "../../group/views/views.ts";
import type { Assumption } from "../../../../lab/checkers/assumption.ts";

/** Time for removing a marker, in election timeouts. It may wait for the syncs of a restore, and a healthy disk needs less than one for each. */
const REMOVAL_TIMEOUTS = 6;

/** A removal that the disk has refused is not tried again, and a slow operation can outlast its fault. */
export const DISK_REMOVES_MARKER: Assumption = {
  text: "The disk of a leader works while it steps down and removes its `.primary`.",
  brokenBy: ["disk-error", "disk-fault"],
};

interface Life {
  hasRole: boolean;
  /** The last epoch for which its fence was opened; 0 for none. */
  epoch: number;
}

/** Other programs take `.primary` for the right to write. Only a leader opens it, and it outlives neither its leadership nor its process. */
export class PrimaryMarkers implements TraceListener {
  readonly triggers = [...PING_SENT.triggers, "state:role", "state:fence", "state:process", "point:fence.verified"];
  readonly rowReaders = [rowReader(PING_SENT, (head) => this.#onPing(head))];
  readonly #context: ClusterContext;
  readonly #claims;
  readonly #markers;
  readonly #world;
  readonly #lives: Life[];
  /** When each member last stopped leading; `Infinity` while it leads. */
  readonly #ledUntil: Float64Array;
  /** The end of the leadership whose marker was last reported. */
  readonly #reportedFor: Float64Array;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#claims = context.views.of(CLAIMS);
    this.#markers = context.views.of(MARKERS);
    this.#world = context.views.of(WORLD);
    this.#lives = context.cluster.ids.map(newLife);
    this.#ledUntil = new Float64Array(context.cluster.size);
    this.#reportedFor = new Float64Array(context.cluster.size).fill(-1);
  }

  on(record: TraceRecord): void {
    const member = this.#context.cluster.number(record.node);
    const life = this.#lives[member];
    if (life === undefined) return;
    if (record.kind === "point") this.#onFenced(life, record);
    else if (record.kind !== "state") return;
    else if (record.key === "role") this.#onRole(member, life, record);
    else if (record.value === "open") this.#onOpen(member, life, record);
    else if (record.value === "down") this.#lives[member] = newLife();
  }

  #onRole(member: number, life: Life, record: StateRecord): void {
    if (record.value === "leader") this.#ledUntil[member] = Infinity;
    else this.#ledUntil[member] = Math.min(this.#ledUntil[member] as number, record.time);
    const hasJustStarted = !life.hasRole && this.#claims.value(member, "fence") !== "";
    life.hasRole = true;
    if (!hasJustStarted || !this.#hasMarker(member)) return;
    reportStep(this.#context, record, {
      did: "joined its group",
      although: "the .primary of its previous process was still there",
      expected: "a start that removes the marker",
    });
  }

  #onOpen(member: number, life: Life, record: StateRecord): void {
    // A fence that is open at the start gives no write access.
    if (!life.hasRole) return;
    life.epoch = intOf(record.fields["epoch"]);
    if (this.#claims.isLeader(member)) return;
    reportStep(this.#context, record, {
      did: `opened its fence for epoch ${life.epoch}`,
      although: "it did not lead",
      expected: "a refusal, and the removal of the marker",
    });
  }

  #onFenced({ epoch }: Life, record: PointRecord): void {
    const fenced = intOf(record.fields["epoch"]);
    if (fenced >= epoch) return;
    reportStep(this.#context, record, {
      did: `fenced epoch ${fenced}`,
      although: `it had write access in epoch ${epoch}`,
      expected: "a fence for its last epoch",
    });
  }

  #onPing(head: RowHead): void {
    const { member, time } = head;
    const ledUntil = this.#ledUntil[member] as number;
    if (ledUntil === Infinity || !this.#hasMarker(member)) return;
    const { electionTimeoutMs, leases, promotion } = this.#context.cluster.of(member);
    // These go on writing until they learn of a newer primary.
    if (leases === "off" || promotion === "immediate") return;
    const since = Math.max(ledUntil, this.#world.runningSince(member), this.#world.calmSince(member));
    const limit = this.#world.longest(member, REMOVAL_TIMEOUTS * electionTimeoutMs);
    if (time - since <= limit || this.#reportedFor[member] === ledUntil) return;
    this.#reportedFor[member] = ledUntil;
    reportStep(this.#context, head, {
      did: "still had its .primary",
      although: `it had stopped leading at ${formatSeconds(ledUntil)}`,
      expected: `its removal within ${REMOVAL_TIMEOUTS} election timeouts`,
      exposures: [{ assumption: DISK_REMOVES_MARKER, from: ledUntil - limit }],
    });
  }

  #hasMarker(member: number): boolean {
    return this.#markers.primary(member).visible === "present";
  }
}

function newLife(): Life {
  return { hasRole: false, epoch: 0 };
}
