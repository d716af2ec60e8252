// The times at which nodes could write, as pages show them and as the headlines of packs read them.
import type { Micros } from "../../trace/record.ts";

/** Period with a constant set of writers. */
export interface WriteSpan {
  readonly from: Micros;
  readonly to: Micros;
  /** Indexes into the names of the run's lanes. */
  readonly writers: readonly number[];
}

/** Finds the periods in which no node could write, each with the previous and the next writer. */
export function writeGaps(spans: readonly WriteSpan[]): { from: Micros; to: Micros; before: number; after: number }[] {
  return spans.flatMap((span, index) => {
    const before = spans[index - 1]?.writers[0];
    const after = spans[index + 1]?.writers[0];
    if (span.writers.length > 0 || before === undefined || after === undefined) return [];
    return [{ from: span.from, to: span.to, before, after }];
  });
}

/** Finds the periods in which two or more nodes could write. Adjacent periods are merged. */
export function writeOverlaps(spans: readonly WriteSpan[]): { from: Micros; to: Micros; writers: readonly number[] }[] {
  const joined: { from: Micros; to: Micros; writers: readonly number[] }[] = [];
  for (const span of spans) {
    if (span.writers.length < 2) continue;
    const last = joined[joined.length - 1];
    if (last?.to === span.from)
      joined[joined.length - 1] = {
        from: last.from,
        to: span.to,
        writers: [...new Set([...last.writers, ...span.writers])],
      };
    else joined.push(span);
  }
  return joined;
}
