import type { CompleteRecord, InvokeRecord, Micros, RecordId, TraceRecord } from "../../../trace/record.ts";
import type { Plain } from "../../../data/plain.ts";
import { recordsAs } from "./history-kinds.ts";
import type { RunFacts } from "../facts.ts";
import type { RecordedOperations } from "./recorded-operations.ts";
import type { Assumption, Exposure } from "../assumption.ts";

/** A `put` or `get` of a session that has ended. */
export interface SessionCall {
  readonly key: string;
  readonly isRead: boolean;
  readonly invoke: RecordId;
  /**
   * Index of the value in the order of its key's `put`s, from 0; −1 for none or an unwritten value; `Infinity` for a
   * value without a place.
   */
  readonly version: number;
  readonly value: Plain;
}

/** Records that the rules about sessions are judged on. */
const SESSION_TRIGGERS: readonly string[] = ["invoke:put", "invoke:get", "complete", "state:process"];

/** Operations of sessions. */
const SESSION_CALLS: readonly string[] = ["invoke:put", "invoke:get"];

/** For how long a session's cookie is good: five minutes, by a clock that may be fast. */
const COOKIE_TIME: Micros = 270_000_000;

const NO_ANNOUNCED_LOSS: Assumption = {
  text: "A session has not been told, by the status 409, that a failover lost its data. After that it starts again.",
  brokenBy: ["announced-loss"],
  isExpected: true,
};

/** What the definitions of the rules about sessions have in common. */
export const SESSION_RULE = {
  assumptions: [NO_ANNOUNCED_LOSS],
  needs: SESSION_CALLS,
  live: "safety",
  triggers: SESSION_TRIGGERS,
  premises: needsSessions,
} as const;

/** A version of a key that a session must not be shown anything older than. */
export interface Floor {
  readonly version: number;
  readonly value: Plain;
  readonly record: RecordId;
  readonly time: Micros;
  /** Not empty once the session has been told of a loss, after which it may be shown something older. */
  readonly exposures: readonly Exposure[];
}

/**
 * Minimum version that each session must see, by node and key. Each key has one writer, whose `put`s order its
 * values.
 */
export class SessionRegistry {
  readonly #history: RecordedOperations;
  /** For each node, the record at which its process last ended. */
  readonly #downs = new Map<string, RecordId>();
  readonly #versions = new Map<string, Map<Plain, number>>();
  readonly #floors = new Map<string, Map<string, Floor>>();

  constructor(history: RecordedOperations) {
    this.#history = history;
  }

  /**
   * Takes the next record.
   *
   * @returns the session's call that it ends well, if it ends one.
   */
  take(record: TraceRecord): SessionCall | undefined {
    if (record.kind === "invoke") this.#onInvoke(record);
    else if (record.kind === "state" && record.value === "down") this.#onDown(record);
    else if (record.kind === "complete") return this.#onComplete(record);
    return undefined;
  }

  /** Last version of a key that this session wrote or read; `undefined` if it has no claim. */
  floor(node: string, key: string, now: Micros): Floor | undefined {
    const floor = this.#floors.get(node)?.get(key);
    return floor !== undefined && now - floor.time <= COOKIE_TIME ? floor : undefined;
  }

  /** From now on, nothing older than this. */
  raise({ node, id, time }: CompleteRecord, { key, version, value }: SessionCall): void {
    let floors = this.#floors.get(node);
    if (floors === undefined) this.#floors.set(node, (floors = new Map<string, Floor>()));
    if (version === Infinity) floors.delete(key);
    else floors.set(key, { version, value, record: id, time, exposures: [] });
  }

  /** A client that starts again has no cookies, and what its former life was writing may come before or after anything. */
  #onDown({ node, id }: TraceRecord): void {
    this.#downs.set(node, id);
    this.#floors.delete(node);
    for (const { invoke } of this.#history.listOpen())
      if (invoke.node === node && invoke.name === "put") this.#versions.get(invoke.key)?.set(written(invoke), Infinity);
  }

  #onAnnouncedLoss({ node, time }: CompleteRecord): void {
    const floors = this.#floors.get(node) ?? new Map<string, Floor>();
    const what = `${node} got the status 409`;
    const disturbance = { kind: "announced-loss", nodes: [node], from: time, until: time, what } as const;
    for (const [key, floor] of floors)
      floors.set(key, { ...floor, exposures: [{ assumption: NO_ANNOUNCED_LOSS, disturbance }] });
  }

  #onInvoke(record: InvokeRecord): void {
    if (record.name !== "put") return;
    let versions = this.#versions.get(record.key);
    if (versions === undefined) this.#versions.set(record.key, (versions = new Map<Plain, number>()));
    versions.set(written(record), versions.size);
  }

  #onComplete(record: CompleteRecord): SessionCall | undefined {
    const invoke = this.#history.findCall(record)?.invoke;
    if (invoke?.name !== "put" && invoke?.name !== "get") return undefined;
    if (invoke.id < (this.#downs.get(invoke.node) ?? -1)) return undefined;
    if (record.outcome !== "ok") {
      // A session that learns of the loss of its data starts again.
      const status = (record.value as { readonly status?: unknown } | null)?.status;
      if (status === 409) this.#onAnnouncedLoss(record);
      return undefined;
    }
    const isRead = invoke.name === "get";
    const value = isRead ? record.value : written(invoke);
    const version = this.#versions.get(invoke.key)?.get(value) ?? -1;
    return { key: invoke.key, isRead, invoke: invoke.id, version, value };
  }
}

function written({ value }: InvokeRecord): Plain {
  return (value as { readonly value?: Plain } | null)?.value ?? null;
}

/** Premise of rules about sessions, for any program that answers them. */
function needsSessions({ nodes }: RunFacts): string | undefined {
  return nodes.some((node) => recordsAs(node, "sessions")) ? undefined : "no client has a session";
}
