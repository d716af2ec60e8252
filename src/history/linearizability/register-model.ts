import { describeValue, eachAlone, unknownOperation, type Access, type Independent, type Model } from "./model.ts";
import type { Value } from "./operation.ts";

/**
 * An operation of a register. `independent` is set where it belongs to one of several: it is judged as that, and its own values are the
 * pairs of key and value as the history has them.
 */
export type RegisterOp = RegisterAccess & { readonly independent?: Independent<RegisterOp> };

type RegisterAccess =
  /** `value` is the result; absent if unknown. */
  | { readonly f: "read"; readonly value?: Value }
  | { readonly f: "write"; readonly value: Value }
  /**
   * Sets `to` if the value is `from`. `isOk` false: it found another value, so a correct register held one; absent:
   * unknown.
   */
  | { readonly f: "cas"; readonly from: Value; readonly to: Value; readonly isOk?: boolean };

/**
 * The model of one value with `read` and `write`, for {@link checkLinearizable}.
 *
 * @param initial  Value before the first write. Default `null`.
 */
export function register(initial: Value = null): Model<RegisterOp, Value> {
  return { ...casRegister(initial), name: "register" };
}

/**
 * The model of a register with `read`, `write` and compare-and-set, for {@link checkLinearizable}.
 *
 * @param initial  Value before the first write. Default `null`.
 * @example
 * checkLinearizable(importHistory("jepsen-etcd", text), casRegister());
 */
export function casRegister(initial: Value = null): Model<RegisterOp, Value> {
  return eachAlone<RegisterOp, Value>({
    name: "cas-register",
    initial,
    registerInitial: initial,
    step: stepRegister,
    stateKey: (state) => state,
    opKey: (op) =>
      op.f === "cas"
        ? `cas ${describeValue(op.from)} ${describeValue(op.to)} ${String(op.isOk)}`
        : `${op.f} ${op.value === undefined ? "?" : describeValue(op.value)}`,
    isObserver: (op) => op.f === "read" || (op.f === "cas" && op.isOk === false),
    access: accessRegister,
    describeOp,
    describeState: describeValue,
  });
}

/** One step of a register with compare-and-set. */
export function stepRegister(state: Value, op: RegisterOp): Value | undefined {
  switch (op.f) {
    case "read":
      return op.value === undefined || op.value === state ? state : undefined;
    case "write":
      return op.value;
    case "cas":
      if (op.isOk !== undefined && op.isOk !== (op.from === state)) return undefined;
      return op.from === state ? op.to : state;
    default:
      throw unknownOperation(op, "a register", "read, write or cas");
  }
}

function accessRegister(op: RegisterOp): Access | undefined {
  switch (op.f) {
    case "read":
      return op.value === undefined ? {} : { reads: op.value };
    case "write":
      return { writes: op.value };
    case "cas":
      return op.isOk === false ? { avoids: op.from } : { reads: op.from, writes: op.to };
  }
}

function describeOp(op: RegisterOp): string {
  switch (op.f) {
    case "read":
      return `read → ${op.value === undefined ? "?" : describeValue(op.value)}`;
    case "write":
      return `write ${describeValue(op.value)}`;
    case "cas":
      return `cas ${describeValue(op.from)} ${describeValue(op.to)} → ${op.isOk === undefined ? "?" : op.isOk ? "ok" : "failed"}`;
  }
}
