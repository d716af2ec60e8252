/** A value of a history: anything that JSON can hold. */
export type Datum = null | boolean | number | string | readonly Datum[] | { readonly [name: string]: Datum };

/** An invocation of a client together with its completion, with Jepsen's `f` and `value`. */
export interface ClientOperation {
  /** The client. It runs one operation at a time. */
  readonly process: string;
  /** The server that the client asked. */
  readonly node?: string;
  readonly f: string;
  /** The object, where a history has several registers, sets, counters, queues or locks. Each is judged alone. */
  readonly key?: string;
  /** The result, if the outcome is `ok` and the operation has a result. Otherwise the request. */
  readonly value: Datum;
  /** `ok` took effect, and `fail` certainly did not. `info` may take effect at any time after its call, or never. */
  readonly outcome: "ok" | "fail" | "info";
  /** Position of the invocation in one order of all events. No two events have the same position. */
  readonly call: number;
  /** Position of the completion; absent if there was none. */
  readonly return?: number;
  /** Time of the invocation in microseconds. Times are shown to people, and only the lease of a lock depends on them. */
  readonly start?: number;
  readonly end?: number;
  /** Set on a read that was made after the faults, when the replicas had time to agree. */
  readonly isFinal?: boolean;
  /** Line of the invocation, in a history that was read from a file. */
  readonly line?: number;
}

/** Operations in any order. */
export type ClientHistory = readonly ClientOperation[];

/** Thrown for an operation that the model does not know, or whose value has the wrong shape. */
export class InvalidOperationError extends Error {
  override name = "InvalidOperationError";
  readonly code = "HISTORY_OPERATION";
  readonly operation: ClientOperation;
  constructor(operation: ClientOperation, problem: string) {
    super(problem);
    this.operation = operation;
  }
}

/** @throws {InvalidOperationError} for the first operation whose `f` is not one of `functions`. */
export function requireFunctions(history: ClientHistory, model: string, functions: readonly string[]): void {
  const other = history.find(({ f }) => !functions.includes(f));
  if (other === undefined) return;
  throw new InvalidOperationError(
    other,
    `"${other.f}" is not an operation of the model ${model}; expected ${functions.join(", ")}`,
  );
}

/** The error for a value of the wrong shape. */
export function invalidValue(operation: ClientOperation, expected: string): InvalidOperationError {
  const got = JSON.stringify(operation.value);
  const shown = got.length > 80 ? `${got.slice(0, 80)}…` : got;
  return new InvalidOperationError(operation, `invalid value ${shown} of "${operation.f}"; expected ${expected}`);
}

/** The position by which an operation had certainly taken effect; `Infinity` unless it was acknowledged. */
export function acknowledgedAt(operation: ClientOperation): number {
  return operation.outcome === "ok" ? (operation.return ?? Infinity) : Infinity;
}

/** True if `first` was acknowledged before `second` began. */
export function precedes(first: ClientOperation, second: ClientOperation): boolean {
  return acknowledgedAt(first) < second.call;
}

export function inCallOrder(history: ClientHistory): ClientOperation[] {
  return [...history].sort((a, b) => a.call - b.call);
}

/** Groups the operations of a history by their key, each group in the order of its calls. */
export function splitByKey(history: ClientHistory): ClientOperation[][] {
  return [...Map.groupBy(inCallOrder(history), ({ key }) => key).values()];
}

/** The last successful final read at each node, of operations on one key in the order of their calls. */
export function lastFinalReads(history: ClientHistory): ClientOperation[] {
  const reads = new Map<string, ClientOperation>();
  for (const operation of history)
    if (operation.isFinal === true && operation.f === "read" && operation.outcome === "ok")
      reads.set(operation.node ?? operation.process, operation);
  return [...reads.values()];
}

export function isList(value: Datum | undefined): value is readonly Datum[] {
  return Array.isArray(value);
}

export function isRecord(value: Datum | undefined): value is { readonly [name: string]: Datum } {
  return typeof value === "object" && value !== null && !isList(value);
}

/** Names of the steps of a transaction, in Elle and in Knossos. */
const STEP_NAMES: readonly Datum[] = ["r", "w", "append", "read", "write"];

/** True if a value is a transaction's list of reads and writes, such as `[["r", "x", null]]`. */
export function isSteps(value: Datum): value is readonly (readonly Datum[])[] {
  const isStep = (step: Datum): boolean => isList(step) && step.length === 3 && STEP_NAMES.includes(step[0] ?? null);
  return isList(value) && value.length > 0 && value.every(isStep);
}

/** A key for a `Map`, which is equal exactly for equal values. The order of an object's fields does not count. */
export type Identity = string | number | boolean | null;

/** Returns a primitive that is the same for equal values of a history, for use as the key of a `Map` or a `Set`. */
export function identityOf(value: Datum): Identity {
  return typeof value === "string" || (typeof value === "object" && value !== null) ? canonicalText(value) : value;
}

function canonicalText(value: Datum): string {
  if (isList(value)) return `[${value.map(canonicalText).join(",")}]`;
  if (!isRecord(value)) return JSON.stringify(value);
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonicalText(value[name] ?? null)}`).join(",")}}`;
}
