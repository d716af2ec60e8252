import type { Micros } from "../../../trace/record.ts";

/** The place of a change among all changes of a disk. */
export interface Stamp {
  readonly number: number;
  readonly atUs: Micros;
}

/** Numbers the changes of a disk. */
export class ChangeCounter {
  count = 0;
  /** The last change before any sync that has succeeded. */
  covered = 0;
  readonly now: () => Micros;

  constructor(now: () => Micros) {
    this.now = now;
  }

  cover(count: number): void {
    this.covered = Math.max(this.covered, count);
  }

  stamp(): Stamp {
    return { number: ++this.count, atUs: this.now() };
  }
}
