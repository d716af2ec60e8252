import { KIND_MASK } from "./column.ts";
import type { Listeners } from "./listeners.ts";
import type { Micros, RecordId } from "./record.ts";
import type { Body, NameId } from "./trace.ts";

/** Capacity of a batch. A quarter of it is slightly slower, and ten times as much is no faster. */
export const BATCH_RECORDS = 4_096;
/** Integers of a batched record: the columns from `head` to `fault`. */
const WIDTH = 8;
const HEAD = 0;
const NODE = 1;
const CAUSE = 2;
const SUBJECT = 3;
const NAME = 4;
const LINK = 5;
const REASON = 6;
const FAULT = 7;

/**
 * Buffers records for listeners.
 *
 * The machine code of the simulation and that of the rules do not fit into the CPU cache together. Alternating at every
 * record doubles the cost of the rules. Bodies are buffered by reference, so their writers must never change them.
 */
export class RecordBatch {
  readonly listeners: Listeners;
  readonly #cells = new Int32Array(BATCH_RECORDS * WIDTH);
  readonly #times = new Array<Micros>(BATCH_RECORDS).fill(0);
  readonly #bodies = new Array<Body | undefined>(BATCH_RECORDS).fill(undefined);
  /** Id of the first record here; a batch takes every record of its run. */
  #first: RecordId = 0;
  #count = 0;
  #dispatched = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(listeners: Listeners) {
    this.listeners = listeners;
  }

  add(
    time: Micros,
    head: number,
    node: NameId,
    cause: RecordId,
    subject: NameId,
    name: NameId,
    link: number,
    reason: NameId,
    fault: NameId,
    body: Body | undefined,
  ): void {
    if (this.#count === BATCH_RECORDS) this.dispatchAll();
    const index = this.#count;
    const cells = this.#cells;
    const at = index * WIDTH;
    cells[at + HEAD] = head;
    cells[at + NODE] = node;
    cells[at + CAUSE] = cause;
    cells[at + SUBJECT] = subject;
    cells[at + NAME] = name;
    cells[at + LINK] = link;
    cells[at + REASON] = reason;
    cells[at + FAULT] = fault;
    this.#times[index] = time;
    this.#bodies[index] = body;
    this.#count++;
  }

  /**
   * Dispatches the buffered records.
   *
   * @throws the first error of a listener. It is deferred until here, because the node that filled the batch did not
   * cause it.
   */
  flush(): void {
    this.dispatchAll();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** As {@link flush}, but keeps an error for that. A time limit can interrupt this anywhere; the next call resumes. */
  dispatchAll(): void {
    while (this.#dispatched < this.#count) {
      try {
        this.#dispatch(this.#dispatched++);
      } catch (error) {
        this.#failure ??= { error };
      }
    }
    this.#first += this.#count;
    this.#count = this.#dispatched = 0;
  }

  #dispatch(index: number): void {
    const cells = this.#cells;
    const at = index * WIDTH;
    const head = cells[at + HEAD] as number;
    this.listeners
      .findRoute(head & KIND_MASK, cells[at + NAME] as NameId)
      ?.dispatch(
        this.#first + index,
        this.#times[index] as Micros,
        head >> 8,
        cells[at + NODE] as NameId,
        cells[at + CAUSE] as RecordId,
        cells[at + SUBJECT] as NameId,
        cells[at + LINK] as number,
        cells[at + REASON] as NameId,
        cells[at + FAULT] as NameId,
        this.#bodies[index],
      );
  }
}
