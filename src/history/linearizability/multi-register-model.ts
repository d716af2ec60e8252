import { describeValue, eachAlone, unknownOperation, type Independent, type Model } from "./model.ts";
import type { Value } from "./operation.ts";

/** One access within a transaction. The value of a read is its result; absent if unknown. */
export type MicroOp =
  | { readonly f: "read"; readonly key: string; readonly value?: Value }
  /** A register to which values are appended holds their list as text, such as `[1 2]`. */
  | { readonly f: "write" | "append"; readonly key: string; readonly value: Value };

/** A transaction over registers: all of its accesses at one moment, in their order; `independent` where there are several sets. */
export interface TransactionOp {
  readonly f: "txn";
  readonly accesses: readonly MicroOp[];
  readonly independent?: Independent<TransactionOp>;
}

/** Values by key, in the order of the keys. */
export type Registers = ReadonlyMap<string, Value>;

/**
 * The model of several registers that transactions read and write together.
 *
 * @param initial  Values before the first transaction; a register that is not named holds `null`.
 */
export function multiRegister(initial: Readonly<Record<string, Value>> = {}): Model<TransactionOp, Registers> {
  return eachAlone<TransactionOp, Registers>({
    name: "multi-register",
    initial: new Map(Object.entries(initial).filter(([, value]) => value !== null)),
    step: stepTransaction,
    stateKey: keyOf,
    opKey: (op) =>
      JSON.stringify(accessesOf(op).map(({ f, key, value }) => [f, key, value === undefined ? [] : [value]])),
    isObserver: (op) => accessesOf(op).every((access) => access.f === "read"),
    describeOp: (op) => op.accesses.map(describeAccess).join(", "),
    describeState: (state) =>
      state.size === 0
        ? "all nil"
        : entriesOf(state)
            .map(([key, value]) => `${key}=${describeValue(value)}`)
            .join(" "),
  });
}

function stepTransaction(state: Registers, op: TransactionOp): Registers | undefined {
  let after: Map<string, Value> | undefined;
  for (const { f, key, value } of accessesOf(op)) {
    const now: Value = (after ?? state).get(key) ?? null;
    if (f !== "read") {
      const next = f === "write" ? value : appendTo(now, value);
      if (next === now) continue;
      after ??= new Map(state);
      if (next === null) after.delete(key);
      else after.set(key, next);
    } else if (value !== undefined && value !== now) return undefined;
  }
  return after ?? state;
}

function appendTo(list: Value, element: Value): string {
  return `${list === null ? "[" : `${String(list).slice(0, -1)} `}${describeValue(element)}]`;
}

/** @throws {TypeError} for an operation of another model, which a history from a file may have. */
function accessesOf(op: TransactionOp): readonly MicroOp[] {
  if ((op.f as string) !== "txn") throw unknownOperation(op, "multiRegister", "txn");
  return op.accesses;
}

function entriesOf(state: Registers): [string, Value][] {
  return [...state].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

function keyOf(state: Registers): string {
  return JSON.stringify(entriesOf(state));
}

function describeAccess(access: MicroOp): string {
  const value = access.value === undefined ? "?" : describeValue(access.value);
  return access.f === "read" ? `read ${access.key} → ${value}` : `${access.f} ${access.key} ${value}`;
}
