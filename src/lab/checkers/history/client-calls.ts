// An older form of the history of registers, which the packs of projects may still use. Ours read `historyView`.
import type { ClientOperation } from "../../../history/client-operation.ts";
import type { Value } from "../../../history/linearizability/operation.ts";
import type { Plain } from "../../../data/plain.ts";
import type { CompleteRecord, InvokeRecord, Micros, RecordId } from "../../../trace/record.ts";
import type { RunFacts } from "../facts.ts";
import { RecordedOperations, toOperation, type RegisterCall } from "./recorded-operations.ts";

/** A client's operation that has begun. */
export interface ClientCall<Note> {
  readonly client: string;
  readonly isWrite: boolean;
  readonly key: string;
  /** Value to write; `null` for a read. */
  readonly value: Value;
  /** Present for a compare-and-set, which counts as a write. */
  readonly expected?: Value;
  /** The value of its `invoke` record. */
  readonly request: Plain;
  readonly record: RecordId;
  readonly time: Micros;
  /** Start of the first attempt, for a repeated write. */
  readonly since: { readonly id: RecordId; readonly time: Micros };
  /** Data of the checker about this call. */
  readonly note: Note;
}

/** Tracks the open operations of the clients of a key-value store for a rule, which can attach a note to each. */
export class ClientCalls<Note> {
  readonly #history: RecordedOperations;
  readonly #open = new Map<RecordId, ClientCall<Note>>();
  readonly #sources = new WeakMap<ClientCall<unknown>, RegisterCall>();

  constructor(run: RunFacts) {
    this.#history = new RecordedOperations(run);
  }

  /** True if keys may have a value before their first write. */
  get hasInitialValues(): boolean {
    return this.#history.hasInitialValues;
  }

  /** The value that a read returned. */
  readValue(record: CompleteRecord): Value {
    return this.#history.readValue(record);
  }

  /** An operation begins, if it is one of these. */
  begin(record: InvokeRecord, note: (key: string) => Note): ClientCall<Note> | undefined {
    this.#history.on(record);
    const source = this.#history.findRegisterCall(record);
    if (source === undefined) return undefined;
    const { node: client, key, id, time, value: request } = record;
    const { isWrite, value, expected } = source.access;
    const since = { id: source.first.id, time: source.first.time };
    const call = {
      client,
      isWrite,
      key,
      value,
      request,
      record: id,
      time,
      since,
      note: note(key),
      ...(expected !== undefined && { expected }),
    };
    this.#open.set(id, call);
    this.#sources.set(call, source);
    return call;
  }

  /** The operation that ends; `undefined` when it is none of these. */
  end(record: CompleteRecord): ClientCall<Note> | undefined {
    this.#history.on(record);
    const call = this.#open.get(record.invoke);
    this.#open.delete(record.invoke);
    return call;
  }

  /** A call as an anomaly cites it. A repeated write begins with its first attempt. */
  toOperation(call: ClientCall<unknown>, end?: CompleteRecord): ClientOperation {
    const source = this.#sources.get(call) as RegisterCall;
    const value = !call.isWrite && end?.outcome === "ok" ? this.readValue(end) : call.value;
    return toOperation({ ...source, complete: end, access: { ...source.access, value } });
  }

  /** Operations that have not ended. */
  open(): Iterable<ClientCall<Note>> {
    return [...this.#open.values()];
  }
}
