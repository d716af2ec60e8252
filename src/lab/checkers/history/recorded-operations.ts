// Turns the records of clients into the histories that the checkers of `history` judge.
import type { ClientOperation } from "../../../history/client-operation.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Plain } from "../../../trace/plain.ts";
import type { CompleteRecord, InvokeRecord, RecordId, TraceRecord } from "../../../trace/record.ts";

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
  /** Of a completion: the error that the client threw, or its time-out. */
  readonly error?: string;
  /** Of a completion: the code of the answer, in a protocol that has such codes. */
  readonly status?: number;
}

export interface RecordedOperation extends ClientOperation {
  readonly error?: string;
}

interface RecordedCall {
  readonly invoke: InvokeRecord;
  complete?: CompleteRecord;
}

export class RecordedOperations implements TraceListener {
  readonly triggers = ["invoke", "complete"];
  readonly #byModel = new Map<string, RecordedCall[]>();
  readonly #open = new Map<RecordId, RecordedCall>();

  on(record: TraceRecord): void {
    if (record.kind === "invoke") this.#begin(record);
    if (record.kind !== "complete") return;
    const call = this.#open.get(record.invoke);
    if (call !== undefined) call.complete = record;
    this.#open.delete(record.invoke);
  }

  /** The kinds of history that the run has, in the order of their first operations. */
  models(): string[] {
    return [...this.#byModel.keys()];
  }

  /** Only the last round of final reads is final: a node that answered in an earlier one may have caught up since. */
  list(model: string): RecordedOperation[] {
    const calls = this.#byModel.get(model) ?? [];
    const lastRound = calls.reduce((last, { invoke }) => Math.max(last, readFacts(invoke).round ?? 0), 0);
    return calls.map((call) => toOperation(call, lastRound));
  }

  #begin(invoke: InvokeRecord): void {
    const isRegister = invoke.name === "read" || invoke.name === "write";
    const model = readFacts(invoke).model ?? (isRegister ? "register" : undefined);
    if (model === undefined) return;
    const call = { invoke };
    const calls = this.#byModel.get(model) ?? [];
    calls.push(call);
    this.#byModel.set(model, calls);
    this.#open.set(invoke.id, call);
  }
}

/** Clients of the workload `kv` complete with a bare value. */
export function readFacts({ value }: Pick<InvokeRecord | CompleteRecord, "value">): OperationFacts {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as OperationFacts) : { value };
}

/** True if the server did its work. A client's module also reports a refusal such as that of a taken lock, which has no error. */
export function isAnswered(invoke: InvokeRecord, complete: CompleteRecord): boolean {
  if (complete.outcome !== "fail") return complete.outcome === "ok";
  return readFacts(invoke).model !== undefined && readFacts(complete).error === undefined;
}

function toOperation({ invoke, complete }: RecordedCall, lastRound: number): RecordedOperation {
  const request = readFacts(invoke);
  const result = complete === undefined ? {} : readFacts(complete);
  const hasResult = complete?.outcome === "ok" && result.value !== undefined && invoke.name !== "write";
  const node = request.node ?? result.node;
  return {
    process: invoke.node,
    ...(node !== undefined && { node }),
    f: request.isDelete === true ? "delete" : invoke.name,
    ...(invoke.key !== "" && { key: invoke.key }),
    value: (hasResult ? result.value : request.value) ?? null,
    outcome: complete?.outcome ?? "info",
    ...(result.error !== undefined && { error: result.error }),
    call: invoke.id,
    start: invoke.time,
    ...(complete !== undefined && { return: complete.id, end: complete.time }),
    ...(request.round === lastRound && { isFinal: true }),
  };
}
