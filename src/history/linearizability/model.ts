import type { Value } from "./operation.ts";

/** Access of an operation to a register, if it takes effect. */
export interface Access {
  /** It is legal only while the register has this value. */
  readonly reads?: Value;
  /** It is legal only while the register has another value than this. */
  readonly avoids?: Value;
  /** The register has this value afterwards. Absent: it changes nothing. */
  readonly writes?: Value;
}

/**
 * A sequential data type: what a history is compared with. All methods are pure functions of their arguments.
 *
 * @see Herlihy & Wing 1990: a history is linearizable when its operations, each at one moment between its call and its return, make
 *   a legal sequence of the model.
 */
export interface Model<Op, State> {
  readonly name: string;
  readonly initial: State;
  /** The state after `op`; `undefined` when `op`, with the result it had, is not legal in `state`. */
  step(state: State, op: Op): State | undefined;
  /** Equal for equal states, and for no others. */
  stateKey(state: State): Value;
  /** Equal only for operations that do the same in every state. */
  opKey(op: Op): string;
  /** True if the operation never changes the state. Such operations are judged much faster. */
  isObserver(op: Op): boolean;
  /** Operations of different partitions do not touch each other, so that each partition is judged alone. Absent: there is one. */
  partitionOf?(op: Op): string;
  /** The operation seen as one of a register that starts as `registerInitial`; `undefined` when it is none. */
  access?(op: Op): Access | undefined;
  /** Initial value of the register of {@link access}. */
  readonly registerInitial?: Value;
  describeOp(op: Op): string;
  describeState(state: State): string;
}

/** Formats the value of an operation for a message, such as `"a"`, `3` or `nil`. */
export function describeValue(value: Value): string {
  return value === null ? "nil" : JSON.stringify(value);
}

/** The error for an operation that a model lacks. Judging it as illegal would report a violation that is none. */
export function unknownOperation(op: { readonly f: string }, model: string, expected: string): TypeError {
  return new TypeError(`${JSON.stringify(op.f)} is not an operation of ${model}; expected ${expected}.`);
}

/** An operation on one of several objects in a history, each judged separately (`jepsen.independent`). */
export interface Independent<Op> {
  readonly key: string;
  readonly op: Op;
}

/** A model of one object that also judges histories of several: an operation with `independent` is judged as what that says. */
export function eachAlone<Op extends { readonly independent?: Independent<Op> }, State>(
  model: Model<Op, State>,
): Model<Op, State> {
  const own = (op: Op): Op => op.independent?.op ?? op;
  return {
    ...model,
    step: (state, op) => model.step(state, own(op)),
    opKey: (op) => model.opKey(own(op)),
    isObserver: (op) => model.isObserver(own(op)),
    partitionOf: (op) => op.independent?.key ?? "",
    ...(model.access === undefined ? {} : { access: (op) => model.access?.(own(op)) }),
    describeOp: (op) =>
      op.independent === undefined
        ? model.describeOp(op)
        : `${model.describeOp(op.independent.op)} of ${op.independent.key}`,
  };
}
