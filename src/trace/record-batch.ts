import type { Listeners } from "./listeners.ts";
import type { Micros, RecordId } from "./record.ts";
import type { Body, NameId } from "./trace.ts";

/** Records of a full batch. A quarter of it loses a little, and ten times as many gain nothing. */
export const BATCH_RECORDS = 4_096;
/** Integers of a record: head, node, cause, a, b, c, d, e. */
const WIDTH = 8;

/**
 * Records that wait for their listeners.
 *
 * The machine code of the simulation and that of the rules do not fit into the processor's cache together. If they
 * alternate at every record, each drives the other out, and the rules cost twice as much. Here they take long turns.
 * Bodies wait by reference, so their writers must never change them.
 */
export class RecordBatch {
  readonly listeners: Listeners;
  readonly #cells = new Int32Array(BATCH_RECORDS * WIDTH);
  readonly #times = new Array<Micros>(BATCH_RECORDS).fill(0);
  readonly #bodies = new Array<Body | undefined>(BATCH_RECORDS).fill(undefined);
  /** Id of the first record here; a batch takes every record of its run. */
  #first: RecordId = 0;
  #count = 0;
  #shown = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(listeners: Listeners) {
    this.listeners = listeners;
  }

  add(
    time: Micros,
    head: number,
    node: NameId,
    cause: RecordId,
    a: NameId,
    b: NameId,
    c: number,
    d: NameId,
    e: NameId,
    body: Body | undefined,
  ): void {
    if (this.#count === BATCH_RECORDS) this.#showAll();
    const place = this.#count;
    const cells = this.#cells;
    const at = place * WIDTH;
    cells[at] = head;
    cells[at + 1] = node;
    cells[at + 2] = cause;
    cells[at + 3] = a;
    cells[at + 4] = b;
    cells[at + 5] = c;
    cells[at + 6] = d;
    cells[at + 7] = e;
    this.#times[place] = time;
    this.#bodies[place] = body;
    this.#count++;
  }

  /**
   * Shows the records that still wait.
   *
   * @throws the first error of a listener. It waits until here, because the node that fills a batch is not its cause.
   */
  flush(): void {
    this.#showAll();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  // A time limit can end this anywhere, and the next call goes on from there.
  #showAll(): void {
    while (this.#shown < this.#count) {
      try {
        this.#show(this.#shown++);
      } catch (error) {
        this.#failure ??= { error };
      }
    }
    this.#first += this.#count;
    this.#count = this.#shown = 0;
  }

  #show(place: number): void {
    const cells = this.#cells;
    const at = place * WIDTH;
    const head = cells[at] as number;
    this.listeners
      .routeOf(head & 255, cells[at + 4] as NameId)
      ?.show(
        this.#first + place,
        this.#times[place] as Micros,
        head >> 8,
        cells[at + 1] as NameId,
        cells[at + 2] as RecordId,
        cells[at + 3] as NameId,
        cells[at + 5] as number,
        cells[at + 6] as NameId,
        cells[at + 7] as NameId,
        this.#bodies[place],
      );
  }
}
