import { firstAfter } from "../model/state-at.ts";
import type { Column } from "../packed/columns.ts";
import type { RequestTable } from "../requests/request-table.ts";

/** Spans that a search reads before it lets its caller look at the clock. */
const BATCH = 2_000;

/** Reads and filters the requests of a page. */
export class RequestIndex {
  readonly table: RequestTable;
  readonly #texts: readonly string[];

  constructor(table: RequestTable) {
    this.table = table;
    this.#texts = table.texts.split("\n");
  }

  /** The text in a row of a column; empty for a row that does not exist. */
  text(column: Column, row: number): string {
    return this.#texts[column[row] ?? 0] ?? "";
  }

  /** The spans of a request, from `first` to before `end`. */
  spansOf(request: number): { readonly first: number; readonly end: number } {
    const { requests, spans } = this.table;
    return { first: requests.first[request] ?? 0, end: requests.first[request + 1] ?? spans.depth.length };
  }

  /** The request with a step of this record; −1 for none. */
  findRequest(record: number): number {
    const { requests, spans } = this.table;
    const span = record < 0 ? -1 : Array.prototype.indexOf.call(spans.record, record);
    return span < 0 ? -1 : firstAfter(requests.first, span) - 1;
  }

  /**
   * Finds the requests of a group in which each word occurs in some step, and no word with `-` before it does.
   *
   * @param group  A bit of `groups`, or 0 for all.
   */
  *filter(query: string, group: number): Generator<undefined, number[]> {
    const words = (query.match(/\S+/g) ?? []).map((word) => this.#compile(word));
    const { groups } = this.table.requests;
    const found: number[] = [];
    let pause = BATCH;
    for (let request = 0; request < groups.length; request++) {
      if (((groups[request] as number) & group) !== group) continue;
      const { first, end } = this.spansOf(request);
      if (words.every((accepts) => accepts(first, end))) found.push(request);
      if (end < pause) continue;
      pause = end + BATCH;
      yield;
    }
    return found;
  }

  #compile(word: string): (first: number, end: number) => boolean {
    const isWanted = word.length === 1 || !word.startsWith("-");
    const pattern = new RegExp(RegExp.escape(word.slice(Number(!isWanted))), "i");
    const { text, answer, node, place } = this.table.spans;
    // For each text: 0 not tested, 1 matches, 2 does not.
    const known = new Uint8Array(this.#texts.length);
    const matches = (index = 0): boolean => (known[index] ||= pattern.test(this.#texts[index] ?? "") ? 1 : 2) === 1;
    return (first, end) => {
      for (let i = first; i < end; i++)
        if (matches(text[i]) || matches(answer[i]) || matches(node[i]) || matches(place[i])) return isWanted;
      return !isWanted;
    };
  }
}
