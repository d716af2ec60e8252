import type { Fields, Plain } from "./transport.ts";

/** End of an operation: `ok`, `fail` (certainly did not happen) or `info` (may have happened, or still may). */
export type Outcome = "ok" | "fail" | "info";

/** Request of a client and its subject. `key` partitions the history for the checkers. */
export interface OperationCall {
  /** The operation in the words of its model: `"read"`, `"write"`, `"cas"`, … */
  readonly name: string;
  readonly key?: string;
  readonly value?: Plain;
}

/**
 * Receives a program's observations for checkers and timeline. In production an observation costs one call, and it
 * never changes the program's behaviour. Observations are claims: safety is judged by the records of resources, and
 * claims are compared with them.
 */
export interface Observer {
  /**
   * A named state of this node from now on (`role` = `leader`). Drawn as a band; the state lasts until the same key gets another
   * value or fields. Repeating the same value and fields is recorded once.
   */
  state(key: string, value: string, fields?: Fields): void;
  point(name: string, fields?: Fields): void;
  /** A client's call begins. Returns the id to complete it with; unique in the run. */
  invoke(call: OperationCall): number;
  /** A client's call ended. `value` is what was read, or what the resource answered. Each id completes at most once. */
  complete(operation: number, outcome: Outcome, value?: Plain): void;
  /**
   * Numbers the components of one process that have the same `subject`, such as two breakers of one name: 1 for the first call, 2 for
   * the second. Without this method, their events cannot be told apart.
   */
  nextInstance?(subject: string): number;
}

/** An {@link Observer} that discards every event. Give it to a component that should publish nothing. */
export const silentObserver: Observer = {
  state: () => undefined,
  point: () => undefined,
  invoke: () => 0,
  complete: () => undefined,
};

/** Returns the name of a component in its events: `name`, or `name#2` for the second one of that kind and name in a process. */
export function nameInstance(observer: Observer, kind: string, name: string): string {
  const number = observer.nextInstance?.(`${kind}>${name}`) ?? 1;
  return number === 1 ? name : `${name}#${number}`;
}

/** The key of an instance's state: `fence`, or `fence>orders` if it has a name. */
export function toStateKey(kind: string, name: string): string {
  return name === "" ? kind : `${kind}>${name}`;
}

/** The observer of one named instance. Its states get the name after `>`, and its points get the field `name`. */
export function observeAs(observer: Observer, name: string): Observer {
  if (name === "") return observer;
  return {
    ...silentObserver,
    state: (key, value, fields) => observer.state(toStateKey(key, name), value, fields),
    point: (point, fields) => observer.point(point, { name, ...fields }),
  };
}
