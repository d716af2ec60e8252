// Brings the assertions of a program to the node that is running: the functions of the components, and `node:assert`.
import { AssertionError } from "node:assert";
import { channel } from "node:diagnostics_channel";

/** As in `ports/events.ts`, which this folder cannot import. */
const SIMULATION = channel("faultline.assertion");

/** Receives what the author of a node's program states in its code. */
export interface AuthorListener {
  /** @param call  An `AssertionCall`. */
  onAssertion(call: object): void;
  /** The program has published a state of its own. */
  onOwnState(key: string, value: string): void;
}

type Callee = (...args: never[]) => unknown;

interface Running {
  readonly findAuthor: () => AuthorListener | undefined;
  /** Called in the constructor of the error. @param callee  A function that the constructor has called. */
  readonly onAssertionError: (error: AssertionError, callee: Callee) => void;
}

/**
 * A wrapper around `assert` would change its messages, which quote the line of its caller. But every failed assertion assigns `operator`
 * to a new error, and a setter on the prototype sees that, however the module was imported.
 *
 * @returns the function that undoes it.
 */
export function patchAssertions({ findAuthor, onAssertionError }: Running): () => void {
  const listener = (call: unknown): void => findAuthor()?.onAssertion(call as object);
  function setOperator(this: AssertionError, value: unknown): void {
    Object.defineProperty(this, "operator", { value, writable: true, enumerable: true, configurable: true });
    if (findAuthor() !== undefined) onAssertionError(this, setOperator);
  }
  SIMULATION.subscribe(listener);
  Object.defineProperty(AssertionError.prototype, "operator", { set: setOperator, configurable: true });
  return () => {
    SIMULATION.unsubscribe(listener);
    Reflect.deleteProperty(AssertionError.prototype, "operator");
  };
}
