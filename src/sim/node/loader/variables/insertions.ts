// The texts that probes add to a file, and the way back from a column of the result to that of the file.
import { Edits } from "../scan.ts";

/** At one offset, an expression ends first, a statement follows, and then the next expression may begin. */
export const Order = { close: 0, statement: 1, open: 2 } as const;

interface Insertion {
  readonly at: number;
  readonly order: number;
  readonly code: string;
}

export class Insertions {
  readonly #text: string;
  readonly #all: Insertion[] = [];
  #lineStarts: readonly number[] | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  /** Those of one place and order keep their sequence. No text has a line break. */
  add(at: number, order: number, code: string): void {
    if (code !== "") this.#all.push({ at, order, code });
  }

  apply(): string {
    const edits = new Edits(this.#text);
    for (const { at, code } of this.#all.sort((a, b) => a.at - b.at || a.order - b.order)) edits.insert(at, code);
    return edits.done();
  }

  /** Lines and columns count from 1. */
  findColumn(line: number, column: number): number {
    this.#lineStarts ??= [0, ...Array.from(this.#text.matchAll(/\n/g), ({ index }) => index + 1)];
    const start = this.#lineStarts[line - 1] ?? 0;
    let offset = start + column - 1;
    for (const { at, code } of this.#all) if (at >= start && at <= offset) offset = Math.max(at, offset - code.length);
    return offset - start + 1;
  }
}
