import type { Micros, RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import {
  causeAt,
  FAULT,
  isWorld,
  kindAt,
  similarityKey,
  nodeName,
  subjectAt,
  subjectName,
  ownName,
  POINT,
  STATE,
} from "./columns.ts";

/** A fault of a run, from its records. */
export interface FaultInterval {
  readonly id: string;
  readonly kind: string;
  readonly start: RecordId;
  /** −1 if it had no effect. */
  touch: RecordId;
  /** −1 if it was active until the end. */
  stop: RecordId;
  /** True if it only delayed the first start of processes, which lose nothing by that. */
  readonly isLateStart: boolean;
  /** Target nodes; empty if it named none. */
  readonly nodes: ReadonlySet<string>;
  readonly groups: readonly (readonly string[])[];
  /** As written in the scenario, after defaults. */
  readonly spec: Readonly<Record<string, unknown>>;
}

/** An outage, clock change or disk error of one node. */
export interface WorldEvent {
  readonly index: RecordId;
  /** The fault that did it, `""` for none. */
  readonly fault: string;
}

/** Limit on the causal distance between a fault and its effect on a machine, in records. */
const FAULT_HOPS_MAX = 4;

/** True for a fault that keeps processes down from the beginning: a scenario's way to order their starts. */
export function isLateStart(kind: string, at: Micros | undefined): boolean {
  return at === 0 && (kind === "kill" || kind === "crash");
}

/** Index of a run's records about faults, outages of each node, and the last changes of each node's states. */
export class WorldLog {
  /** By id; of a fault that started more than once the last start before the end of the log. */
  readonly faults = new Map<string, FaultInterval>();
  /**
   * Outages, clock changes and losses by node, in order. Ordinary events are omitted: disk writes, first starts,
   * links.
   */
  readonly events = new Map<string, WorldEvent[]>();
  /** By node: its states' changes of value, keyed by the state, the latest last. */
  readonly changes = new Map<string, Map<string, RecordId>>();
  readonly #trace: Trace;
  readonly #values = new Map<number, number>();

  /** Reads the records 0…`end`, once. */
  constructor(trace: Trace, end: RecordId) {
    this.#trace = trace;
    for (let id = 0; id <= end; id++) {
      const kind = kindAt(trace, id);
      if (kind === FAULT) this.#onFault(id);
      else if (kind === STATE && !isWorld(trace, id)) this.#onClaim(id);
      else if ((kind === STATE || kind === POINT) && isWorld(trace, id)) this.#onWorld(id);
    }
  }

  /** The fault that a record comes from; `""` when none is near. */
  faultBehind(id: RecordId): string {
    const trace = this.#trace;
    let at = id;
    for (let hops = 0; hops < FAULT_HOPS_MAX && at >= 0; hops++, at = causeAt(trace, at))
      if (kindAt(trace, at) === FAULT) return ownName(trace, at);
    return "";
  }

  /** Virtual time of a fault's start. */
  startOf(interval: FaultInterval): Micros {
    return this.#trace.time(interval.start);
  }

  #onFault(id: RecordId): void {
    const trace = this.#trace;
    const name = ownName(trace, id);
    const phase = subjectName(trace, id);
    const interval = this.faults.get(name);
    if (phase === "start") {
      const record = trace.record(id);
      const fields = record.kind === "fault" ? record.fields : {};
      const groups = readGroups(String(fields["groups"] ?? "[]"));
      const kind = String(fields["kind"] ?? "");
      this.faults.set(name, {
        id: name,
        kind,
        start: id,
        touch: -1,
        stop: -1,
        nodes: new Set(groups.flat()),
        groups,
        spec: JSON.parse(String(fields["spec"] ?? "{}")) as FaultInterval["spec"],
        isLateStart: isLateStart(kind, record.time),
      });
    } else if (interval !== undefined) {
      if (phase === "touch") interval.touch = id;
      else interval.stop = id;
    }
  }

  #onClaim(id: RecordId): void {
    const trace = this.#trace;
    const likeness = similarityKey(trace, id);
    const value = subjectAt(trace, id);
    if (this.#values.get(likeness) === value) return;
    this.#values.set(likeness, value);
    const node = nodeName(trace, id);
    let changes = this.changes.get(node);
    if (changes === undefined) this.changes.set(node, (changes = new Map<string, RecordId>()));
    const key = ownName(trace, id);
    changes.delete(key);
    changes.set(key, id);
  }

  #onWorld(id: RecordId): void {
    const trace = this.#trace;
    const name = ownName(trace, id);
    const fault = this.faultBehind(id);
    const isKnown = name === "process" || name === "clock";
    const isDamage = name === "disk.lost" || name === "disk.error" || name === "disk.rot";
    if (!isDamage && !(isKnown && (fault !== "" || isEnd(trace, id)))) return;
    const node = nodeName(trace, id);
    const events = this.events.get(node);
    if (events === undefined) this.events.set(node, [{ index: id, fault }]);
    else events.push({ index: id, fault });
  }
}

function isEnd(trace: Trace, id: RecordId): boolean {
  return ownName(trace, id) === "process" && subjectName(trace, id) === "down";
}

/** Names in the JSON text of a fault's groups, as its start record carries them. */
function readGroups(groups: string): string[][] {
  const parsed: unknown = JSON.parse(groups);
  if (!Array.isArray(parsed)) return [];
  return parsed.map((group: unknown) => (Array.isArray(group) ? group.map(String) : []));
}
