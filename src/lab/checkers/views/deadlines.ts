import type { Micros } from "../../../trace/record.ts";
import { rowReader, type RecordPlace, type RowLayout, type RowReader } from "../../../trace/rows.ts";
import { formatSeconds } from "../../../text/units.ts";
import type { TraceListener } from "../../../trace/listeners.ts";

/** A moment at which something must have come true. Arming an armed one moves it. */
export interface Deadline {
  /** `Infinity` while it is not armed. */
  readonly due: Micros;
  /** The time of the record at which it was last armed. */
  readonly armedAt: Micros;
  arm(time: Micros): void;
  cancel(): void;
}

/** Writes the reason of an inconclusive verdict, for a rule whose deadline lies after the end of the run. */
export function describeOpenObligation(awaited: string, endTime: Micros, due: Micros): string {
  return `the run ended at ${formatSeconds(endTime)} while waiting for ${awaited}; for a verdict, set duration above ${formatSeconds(due)}`;
}

/** Records before which due deadlines pass. */
export interface Ticks {
  readonly triggers: readonly string[];
  /** Layouts of the frequent ones among them. */
  readonly layouts?: readonly RowLayout<unknown>[];
}

class Entry implements Deadline {
  due: Micros = Infinity;
  armedAt: Micros = 0;
  readonly callback: (due: Micros) => void;
  readonly #owner: Deadlines;
  constructor(owner: Deadlines, callback: (due: Micros) => void) {
    this.#owner = owner;
    this.callback = callback;
  }
  arm(time: Micros): void {
    this.due = time;
    this.armedAt = this.#owner.now;
    this.#owner.hasten(time);
  }
  cancel(): void {
    this.due = Infinity;
  }
}

/**
 * Calls back when the run has passed a moment: at the first record later than it, before any other view or checker sees
 * that record. So what the callback finds is the world exactly as it was at the deadline, as far as records show.
 */
export class Deadlines implements TraceListener {
  readonly triggers = ["state", "fault"];
  readonly rowReaders: RowReader[] = [];
  /** The time of the latest record that it has seen. */
  now: Micros = 0;
  readonly #entries: Entry[] = [];
  #next: Micros = Infinity;

  passBefore({ triggers, layouts = [] }: Ticks): void {
    this.triggers.push(...triggers.filter((one) => !this.triggers.includes(one)));
    for (const layout of layouts)
      if (!this.rowReaders.some((reader) => reader.layout === layout))
        this.rowReaders.push(rowReader(layout, (head) => this.#advance(head.time)));
  }

  create(callback: (due: Micros) => void): Deadline {
    const entry = new Entry(this, callback);
    this.#entries.push(entry);
    return entry;
  }

  hasten(time: Micros): void {
    if (time < this.#next) this.#next = time;
  }

  on({ time }: RecordPlace): void {
    this.#advance(time);
  }

  /** It needs only the time, so no record is built for its sake. */
  onMessage(_kind: unknown, _id: unknown, time: Micros): void {
    this.#advance(time);
  }

  #advance(time: Micros): void {
    if (time > this.#next) this.pass(time);
    this.now = time;
  }

  /** Calls what was due before `time`, earliest first, ties in order of creation. */
  pass(time: Micros): void {
    for (;;) {
      let first: Entry | undefined;
      for (const entry of this.#entries) if (first === undefined || entry.due < first.due) first = entry;
      this.#next = first?.due ?? Infinity;
      if (first === undefined || first.due >= time) return;
      const due = first.due;
      first.due = Infinity;
      first.callback(due);
    }
  }
}
