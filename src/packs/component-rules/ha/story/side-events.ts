import type { Fields } from "../../../../data/plain.ts";
import type { Micros, PointRecord, StateRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { formatCount } from "../../../../text/words.ts";
import { formatLimit, type StoryLog } from "../../../../lab/pack/story-log.ts";

/** The records {@link SideEvents} lives by. */
export const SIDE_EVENT_TRIGGERS: readonly string[] = [
  "state:health",
  "state:writable",
  "state:process",
  "point:lost-found",
  "point:promotion.wait",
  "point:isolation",
  "point:raft.transfer",
];

const NO_WRITES: Readonly<Record<string, string>> = {
  "no-lease": "a majority has not answered for one lease",
  "not-leader": "it no longer leads",
  fenced: "it is fenced",
  "old-epoch": "a newer epoch exists",
  coordinator: "its coordinator saw a split",
  unhealthy: "it is not healthy",
  "not-ready": "its write access was taken back",
};

const SICK: Readonly<Record<string, string>> = {
  disk_full: "its disk is full",
  disk_slow: "its disk is slow",
  event_loop_lag: "its timers run late",
  clock: "its wall clock is not the others'",
};

/** Events beside the elections: bad health, handovers, delayed promotions, double writers, lost data. */
export class SideEvents {
  readonly #log: StoryLog;
  readonly #lease: Micros | undefined;
  /** Nodes that receive the leadership, by the leader that gives it away. */
  readonly #heirs = new Map<string, string>();
  /** Running nodes whose last state says that they accept writes. */
  readonly #writers = new Set<string>();
  readonly #paused = new Set<string>();
  #lastIsolation = "";

  /** @param lease  Time limit for a leader without a majority. */
  constructor(log: StoryLog, lease: Micros | undefined) {
    this.#log = log;
    this.#lease = lease;
  }

  on(record: StateRecord | PointRecord): void {
    const { node, fields } = record;
    if (record.kind === "state") this.#state(record);
    else if (record.name === "lost-found") this.#add(record, `${node} left behind`, leftBehind(node, fields));
    else if (record.name === "promotion.wait") this.#add(record, `${node} promotion`, waiting(node, fields));
    else if (record.name === "isolation") this.#isolated(record);
    else if (record.name !== "raft.transfer") return;
    else if (fields["outcome"] === "started") this.#heirs.set(node, String(fields["target"]));
    else if (fields["outcome"] !== "sent") this.#heirs.delete(node);
  }

  #add(record: StateRecord | PointRecord, what: string, text: string, weight = 3, limit = ""): void {
    if (this.#log.current !== undefined) this.#log.addFew(what, record, text, { weight, limit });
  }

  /** A device may be asked twice for the same. */
  #isolated(record: PointRecord): void {
    const { fields } = record;
    const target = String(fields["target"]);
    const isConfirmed = fields["confirmed"] === true;
    const answer = `${target} ${String(fields["epoch"])} ${String(isConfirmed)}`;
    if (answer === this.#lastIsolation) return;
    this.#lastIsolation = answer;
    const text = isConfirmed
      ? `The isolation device has cut ${target} off.`
      : `Nobody confirms that ${target} is cut off.`;
    this.#add(record, `${target} isolation`, text);
  }

  #state(record: StateRecord): void {
    const { node, key, value } = record;
    if (key === "health" && value === "unhealthy") {
      const reason = String(record.fields["reason"]);
      this.#add(record, `${node} health`, `${node} is unhealthy: ${SICK[reason] ?? reason}.`);
    } else if (key === "process") {
      if (value === "paused") this.#paused.add(node);
      else this.#paused.delete(node);
      if (value === "down") this.#writers.delete(node);
    } else if (key === "writable") this.#writable(record);
  }

  #writable(record: StateRecord): void {
    const { node, value } = record;
    if (value !== "yes") {
      if (this.#writers.delete(node) && value === "no") this.#stopped(record);
      return;
    }
    // The belief of a paused node is unknown.
    const other = [...this.#writers].find((one) => one !== node && !this.#paused.has(one));
    this.#writers.add(node);
    if (other === undefined) return;
    this.#add(record, `${node} two writers`, `${node} takes writes, and ${other} has not stopped.`, 1);
  }

  #stopped(record: StateRecord): void {
    const { node, fields } = record;
    const reason = String(fields["reason"] ?? "");
    const heir = reason === "no-lease" ? this.#heirs.get(node) : undefined;
    const why = heir === undefined ? (NO_WRITES[reason] ?? reason) : `it hands leadership over to ${heir}`;
    const isLease = reason === "no-lease" && heir === undefined && this.#lease !== undefined;
    const limit = isLease ? formatLimit(this.#lease) : this.#log.limitOf("writable=no");
    this.#add(record, `${node} writes`, `${node} stops taking writes${why === "" ? "" : `: ${why}`}.`, 2, limit);
  }
}

/** Data that one node alone had and the current primary lacks. */
function leftBehind(node: string, fields: Fields): string {
  const txids = String(fields["txids"]);
  const [first = 0, last = first] = txids.split("-").map(Number);
  const count = last - first + 1;
  const [what, fate] =
    count === 1
      ? [`transaction ${txids}`, "it is lost"]
      : [`transactions ${txids}`, `these ${formatCount(count)} are lost`];
  return `${node} has ${what} that the primary lacks: ${fate} to the cluster, and kept in ${String(fields["path"])}.`;
}

function waiting(node: string, fields: Fields): string {
  const wait = formatSeconds(Number(fields["waitMs"]) * 1_000);
  if (fields["policy"] === "isolate")
    return `${node} takes no writes until the old primary is confirmed as isolated, or for ${wait}.`;
  return `${node} takes no writes for ${wait}, until the old primary's lease has expired.`;
}
