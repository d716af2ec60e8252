import { assert } from "../../ports/errors.ts";
import type { Observer, OperationCall, Outcome } from "../../ports/observer.ts";
import type { Fields, Plain } from "../../ports/transport.ts";
import { OpenCalls } from "../../trace/open-calls.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { areSameFields } from "../../data/plain.ts";
import type { NameId } from "../../trace/trace.ts";

interface LastState {
  readonly value: string;
  readonly fields: Fields | undefined;
}

/** {@link Observer} of one incarnation: writes the program's observations as records of origin `program`. */
export class SimObserver implements Observer {
  readonly #trace: TraceWriter;
  readonly #node: string;
  /** Interned id of the node. */
  readonly #nameId: NameId;
  readonly #states = new Map<string, LastState>();
  readonly #operations = new OpenCalls<true>();
  readonly #instances = new Map<string, number>();
  #isOpen = true;

  constructor(options: { trace: TraceWriter; node: string }) {
    this.#trace = options.trace;
    this.#node = options.node;
    this.#nameId = options.trace.name(options.node);
  }

  state(key: string, value: string, fields?: Fields): void {
    if (!this.#isOpen) return;
    const before = this.#states.get(key);
    if (before?.value === value && areSameFields(before.fields, fields)) return;
    // A copy: the caller may use its object again for the next state.
    const own = fields === undefined ? undefined : { ...fields };
    this.#states.set(key, { value, fields: own });
    this.#trace.state(0, this.#node, key, value, own);
  }

  point(name: string, fields?: Fields): void {
    if (this.#isOpen) this.#trace.pointAt(0, this.#nameId, name, fields);
  }

  invoke(call: OperationCall): number {
    if (!this.#isOpen) return -1;
    const operation = this.#trace.invoke(this.#node, call.name, call.key ?? "", call.value);
    this.#operations.add(operation, true);
    return operation;
  }

  complete(operation: number, outcome: Outcome, value?: Plain): void {
    if (!this.#isOpen) return;
    assert(this.#operations.take(operation) === true, "an operation completes once, in the process that invoked it", {
      node: this.#node,
      operation,
    });
    this.#trace.complete(this.#node, operation, outcome, value);
  }

  nextInstance(subject: string): number {
    const number = (this.#instances.get(subject) ?? 0) + 1;
    this.#instances.set(subject, number);
    return number;
  }

  /** Ignores all further observations. */
  close(): void {
    this.#isOpen = false;
  }
}
