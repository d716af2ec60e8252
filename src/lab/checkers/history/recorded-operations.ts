// The one history of a run. It pairs the records of clients, and every rule about what clients saw reads it.
import type { ClientOperation } from "../../../history/client-operation.ts";
import type { Value } from "../../../history/linearizability/operation.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { OpenCalls } from "../../../trace/open-calls.ts";
import type { Plain } from "../../../data/plain.ts";
import type { CompleteRecord, InvokeRecord, RecordId, TraceRecord } from "../../../trace/record.ts";
import type { RunFacts } from "../facts.ts";
import { defineView } from "../views/views.ts";
import { recordsAs, valueOf } from "./history-kinds.ts";

/** The `value` of an `invoke` or a `complete` record. */
export interface OperationFacts {
  /** The request, or in a completion the result. A completion without it repeats the request. */
  readonly value?: Plain;
  /** The kind of history, such as `set`. A `read` or `write` without it belongs to a register. */
  readonly model?: string;
  /** The server that the client asked. */
  readonly node?: string;
  /** Of a final read: the number of its round, from 1. */
  readonly round?: number;
  /** Of a `write` of null to a register. */
  readonly isDelete?: boolean;
  /** Of a `write` to a register that repeats the client's previous one. */
  readonly isRetry?: boolean;
  /** Of a completion: the error that the client threw, or its time-out. */
  readonly error?: string;
  /** Of a completion: the code of the answer, in a protocol that has such codes. */
  readonly status?: number;
}

export interface RecordedOperation extends ClientOperation {
  readonly error?: string;
}

/** An operation as its records. Only a checker or an anomaly needs it as a {@link RecordedOperation}. */
export interface RecordedCall {
  readonly invoke: InvokeRecord;
  /** The first attempt of a repeated write. A service that drops duplicates acknowledges the effect of an earlier attempt. */
  readonly first: InvokeRecord;
  /** Absent while the operation is open. */
  readonly complete: CompleteRecord | undefined;
  /** Absent unless its client reads and writes registers. */
  readonly access: RegisterAccess | undefined;
}

/** A read, write or compare-and-set, with its values as they are compared. */
export interface RegisterAccess {
  /** True for a compare-and-set too. */
  readonly isWrite: boolean;
  /** The value to write. For a read it is `null` until the read has succeeded, and then its result. */
  readonly value: Value;
  /** Present for a compare-and-set. */
  readonly expected: Value | undefined;
}

export type RegisterCall = RecordedCall & { readonly access: RegisterAccess };

type Writable<Fields> = { -readonly [Name in keyof Fields]: Fields[Name] };
type OpenCall = Writable<RecordedCall> & { access: Writable<RegisterAccess> | undefined };

/** Operations on registers that are kept to be judged. With their records they take a few hundred MB. */
export const REGISTER_CALLS_MAX = 1 << 20;

/** Collects the operations of the clients during a run, as a history for each model. */
export class RecordedOperations implements TraceListener {
  readonly triggers = ["invoke", "complete", "sent:tcp.data", "sent:udp.datagram"];
  /** Clients of the workload `kv`, which complete with a bare value. */
  readonly #kvClients: ReadonlySet<string>;
  readonly #registerClients: ReadonlySet<string>;
  readonly #byModel = new Map<string, RecordedCall[]>();
  readonly #open = new OpenCalls<OpenCall>();
  readonly #firstAttempts = new Map<string, InvokeRecord>();
  /** The last message with data that each node sent. */
  readonly #lastSent = new Map<string, RecordId>();
  #latest: RecordedCall | undefined;
  #isCutShort = false;

  /** @param run  Its clients decide which operations are those of a {@link RegisterCall}. */
  constructor({ nodes }: Pick<RunFacts, "nodes"> = { nodes: [] }) {
    this.#kvClients = new Set(nodes.filter((node) => recordsAs(node, "kv")).map(({ id }) => id));
    this.#registerClients = new Set(nodes.filter((node) => recordsAs(node, "register")).map(({ id }) => id));
  }

  /** True if keys may have a value before their first write. */
  get hasInitialValues(): boolean {
    return this.#registerClients.size > 0;
  }

  /** True if the run had more operations on registers than are kept. */
  get isCutShort(): boolean {
    return this.#isCutShort;
  }

  on(record: TraceRecord): void {
    if (record.kind === "invoke") this.#latest = this.#begin(record);
    else if (record.kind === "complete") this.#latest = this.#end(record);
    else if (record.kind === "sent" && Boolean(record.message["data"])) this.#lastSent.set(record.node, record.id);
  }

  /** The operation that the current record begins or ends, for rules that judge during the run. */
  findCall({ id }: TraceRecord): RecordedCall | undefined {
    const call = this.#latest;
    return (call?.complete ?? call?.invoke)?.id === id ? call : undefined;
  }

  findRegisterCall(record: TraceRecord): RegisterCall | undefined {
    const call = this.findCall(record);
    return call !== undefined && isRegisterCall(call) ? call : undefined;
  }

  /** The operations that have not ended, in the order of their invocations. */
  listOpen(): RecordedCall[] {
    return this.#open.all();
  }

  listRegisterCalls(): RegisterCall[] {
    return (this.#byModel.get("register") ?? []).filter(isRegisterCall);
  }

  /** The kinds of history that the run has, in the order of their first operations. */
  models(): string[] {
    return [...this.#byModel.keys()];
  }

  /** Only the last round of final reads is final: a node that answered in an earlier one may have caught up since. */
  list(model: string): RecordedOperation[] {
    const calls = this.#byModel.get(model) ?? [];
    const lastRound = calls.reduce((last, { invoke }) => Math.max(last, readFacts(invoke).round ?? 0), 0);
    return calls.map((call) => {
      const operation = toOperation(call);
      return readFacts(call.invoke).round === lastRound ? { ...operation, isFinal: true } : operation;
    });
  }

  #begin(invoke: InvokeRecord): RecordedCall {
    const request = readFacts(invoke);
    const access = this.#readAccess(invoke, request);
    const first = invoke.name === "write" ? this.#findFirstAttempt(invoke, request) : invoke;
    const call: OpenCall = { invoke, first, complete: undefined, access };
    this.#open.add(invoke.id, call);

    const isRegister = access !== undefined || invoke.name === "read" || invoke.name === "write";
    const model = request.model ?? (isRegister ? "register" : undefined);
    if (model === undefined) return call;
    const calls = this.#byModel.getOrInsertComputed(model, createList);
    if (access !== undefined && calls.length >= REGISTER_CALLS_MAX) this.#isCutShort = true;
    else calls.push(call);
    return call;
  }

  #readAccess({ node, name }: InvokeRecord, { value = null }: OperationFacts): OpenCall["access"] {
    const isRegisterClient = this.#registerClients.has(node);
    if (!isRegisterClient && !this.#kvClients.has(node)) return undefined;
    if (name === "read") return { isWrite: false, value: null, expected: undefined };
    if (name === "write") return { isWrite: true, value: valueOf(value), expected: undefined };
    if (name !== "cas" || !isRegisterClient) return undefined;
    const [from = null, to = null] = (value ?? []) as readonly Plain[];
    return { isWrite: true, value: valueOf(to), expected: valueOf(from) };
  }

  #findFirstAttempt(invoke: InvokeRecord, { isRetry }: OperationFacts): InvokeRecord {
    if (!this.#registerClients.has(invoke.node)) return invoke;
    const first = (isRetry === true ? this.#firstAttempts.get(invoke.node) : undefined) ?? invoke;
    this.#firstAttempts.set(invoke.node, first);
    return first;
  }

  #end(complete: CompleteRecord): RecordedCall | undefined {
    const call = this.#open.take(complete.invoke);
    if (call === undefined) return undefined;
    call.complete = this.#wasRefused(call, complete) ? { ...complete, outcome: "fail" } : complete;
    if (call.access?.isWrite === false && complete.outcome === "ok") call.access.value = this.readValue(complete);
    return call;
  }

  /** A refused connection had no effect. But the same error may follow a first attempt, or be the answer of a node that forwards. */
  #wasRefused({ first }: RecordedCall, complete: CompleteRecord): boolean {
    if (complete.outcome !== "info" || (this.#lastSent.get(complete.node) ?? -1) > first.id) return false;
    return /ECONNREFUSED|connection refused/i.test(readFacts(complete).error ?? "");
  }

  /** The value that a read of a register returned. */
  readValue(complete: CompleteRecord): Value {
    return valueOf(this.#registerClients.has(complete.node) ? (readFacts(complete).value ?? null) : complete.value);
  }
}

/** The history of a run, for rules: `context.views.of(historyView).list("set")`. */
export const historyView = defineView(({ run }) => new RecordedOperations(run));

function createList(): RecordedCall[] {
  return [];
}

function isRegisterCall(call: RecordedCall): call is RegisterCall {
  return call.access !== undefined;
}

/**
 * Returns the key, the value and the other details in the record of an operation. A bare value, as the workload `kv`
 * records it, becomes `{ value }`.
 */
export function readFacts({ value }: Pick<InvokeRecord | CompleteRecord, "value">): OperationFacts {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as OperationFacts) : { value };
}

/** True if the server did its work. A client's module also reports a refusal such as that of a taken lock, which has no error. */
export function isAnswered(invoke: InvokeRecord, complete: CompleteRecord): boolean {
  if (complete.outcome !== "fail") return complete.outcome === "ok";
  return readFacts(invoke).model !== undefined && readFacts(complete).error === undefined;
}

/** A call as checkers judge it and anomalies cite it. A repeated write that succeeded begins with its first attempt. */
export function toOperation(call: RecordedCall): RecordedOperation {
  const { invoke, complete, access } = call;
  const request = readFacts(invoke);
  const result = complete === undefined ? {} : readFacts(complete);
  const node = request.node ?? result.node;
  const start = complete?.outcome === "ok" ? call.first : invoke;
  return {
    process: invoke.node,
    ...(typeof node === "string" && { node }),
    f: request.isDelete === true ? "delete" : invoke.name,
    ...((invoke.key !== "" || access !== undefined) && { key: invoke.key }),
    value: findValue(call),
    outcome: complete?.outcome ?? "info",
    ...(typeof result.error === "string" && { error: result.error }),
    call: start.id,
    start: start.time,
    ...(complete !== undefined && { return: complete.id, end: complete.time }),
  };
}

function findValue({ invoke, complete, access }: RecordedCall): Plain {
  if (access !== undefined) return access.expected === undefined ? access.value : [access.expected, access.value];
  const hasResult = complete?.outcome === "ok" && invoke.name !== "write";
  const result = hasResult ? readFacts(complete).value : undefined;
  return result === undefined ? (readFacts(invoke).value ?? null) : result;
}
