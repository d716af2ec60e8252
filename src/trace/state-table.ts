import type { TraceListener } from "./listeners.ts";
import { decodeData, SHAPE_FIELD } from "../data/state-data.ts";
import type { Fields } from "../data/plain.ts";
import type { Micros, Origin, RecordId, StateRecord, TraceRecord } from "./record.ts";
import { isCleanExit, isProcessRecord, isStart } from "./process-ends.ts";

/** The last value of one state of one node. */
export interface StateEntry {
  readonly value: string;
  readonly fields: Fields;
  readonly origin: Origin;
  /** Time of its record. */
  readonly since: Micros;
  readonly record: RecordId;
}

/** A node and the states it is in now: `{ id: "n1", role: "leader" }`. A process that is down has none. */
export interface NodeStates {
  readonly id: string;
  readonly [state: string]: string | undefined;
}

/** What a predicate gets beside the states of a node. It is not enumerable. */
export interface StateFields {
  /** By state: the fields that were published beside its value, as in `fields.role.epoch`. */
  readonly fields: Readonly<Partial<Record<string, Fields>>>;
}

/** An entry is decoded once, however often a predicate runs. */
const decoded = new WeakMap<StateEntry, unknown>();

/** The value of a state: its text, or the object, list, Map or Set that it stands for. */
function readValue(entry: StateEntry): unknown {
  const shape = entry.fields[SHAPE_FIELD];
  if (typeof shape !== "string") return entry.value;
  if (!decoded.has(entry)) decoded.set(entry, decodeData({ text: entry.value, shape }));
  return decoded.get(entry);
}

export interface StateTableOptions {
  /** Keep the states of a script that exited with code 0: they are its results. A server's states end with it. */
  readonly keepsResults?: boolean | undefined;
  /** Keys that programs are known to record, before any of them has. */
  readonly programKeys?: Iterable<string> | undefined;
  /** Lifetime of a program's states. Default: its process. `kill`: its machine's power. `crash`: the run. `until-restart`: the next process. */
  readonly survives?: "kill" | "crash" | "until-restart" | undefined;
}

const NO_STATES: ReadonlyMap<string, StateEntry> = new Map();

/**
 * Current states of all nodes, from state records alone.
 *
 * Programs and the simulator share the keys. Where a program records `link`, that key means the program's state, and the
 * simulator's `link>n2` is left out.
 */
export class StateTable implements TraceListener {
  readonly triggers = ["state"];
  readonly #nodes = new Map<string, Map<string, StateEntry>>();
  readonly #programKeys: Set<string>;
  readonly #keepsResults: boolean;
  readonly #survives: StateTableOptions["survives"];

  constructor({ programKeys = [], survives, keepsResults = false }: StateTableOptions = {}) {
    this.#keepsResults = keepsResults;
    this.#programKeys = new Set([...programKeys].map(familyOf));
    this.#survives = survives;
  }

  /** `undefined` until the node recorded this state. */
  get(node: string, key: string): StateEntry | undefined {
    return this.#nodes.get(node)?.get(key);
  }

  /** States of a node by key, in the order of their first records. */
  of(node: string): ReadonlyMap<string, StateEntry> {
    return this.#nodes.get(node) ?? NO_STATES;
  }

  /** These nodes as a user's predicate sees them, without the simulator's links. */
  snapshot(ids: readonly string[]): (NodeStates & StateFields)[] {
    return ids.map((id) => {
      const states: Record<string, unknown> = { id };
      const fields: Record<string, Fields> = {};
      for (const [key, entry] of this.of(id)) {
        if (key === "id" || isLink(key, entry)) continue;
        states[key] = readValue(entry);
        fields[key] = entry.fields;
      }
      if (!("fields" in states)) Object.defineProperty(states, "fields", { value: fields });
      return states as NodeStates & StateFields;
    });
  }

  /** True for a state of the simulator whose key a program uses. */
  isShadowed({ key, origin }: Pick<StateRecord, "key" | "origin">): boolean {
    return origin === "world" && this.#programKeys.has(familyOf(key));
  }

  /** True if the states of the node's program end with this record. */
  endsStates(record: StateRecord): boolean {
    if (!isProcessRecord(record)) return false;
    const { value, fields } = record;
    if (this.#survives === "until-restart") return isStart(record);
    if (this.#survives !== undefined) return this.#survives === "kill" && fields["reason"] === "crash";
    if (!this.#keepsResults) return value === "down";
    return isStart(record) || (value === "down" && !(isCleanExit(record) && fields["listened"] !== true));
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const { node, key, value, fields, origin, time, id } = record;
    let states = this.#nodes.get(node);
    if (states === undefined) this.#nodes.set(node, (states = new Map<string, StateEntry>()));
    if (this.endsStates(record)) for (const [one, entry] of states) if (entry.origin === "program") states.delete(one);
    if (this.isShadowed(record)) return;
    if (origin === "program" && states.get(key)?.origin !== "program") this.#claim(familyOf(key));
    states.set(key, { value, fields, origin, since: time, record: id });
  }

  #claim(family: string): void {
    if (this.#programKeys.has(family)) return;
    this.#programKeys.add(family);
    for (const states of this.#nodes.values())
      for (const [key, { origin }] of states) if (this.isShadowed({ key, origin })) states.delete(key);
  }
}

/** True for the simulator's state of a link, which is no state of a node. */
export function isLink(key: string, { origin }: { readonly origin: Origin }): boolean {
  return origin === "world" && key.startsWith("link>");
}

/** `lock` for `lock>job-7`. */
export function familyOf(key: string): string {
  const end = key.indexOf(">");
  return end < 0 ? key : key.slice(0, end);
}
