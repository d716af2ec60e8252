// Comparison of the results of two entries of `finally`, which may come from different kinds of stores.
import { truncate } from "../../trace/decoder.ts";
import { parseExactJson, toCanonicalText } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";

/** A result as a table. The order of its rows means nothing. */
export type Rows = readonly (readonly Plain[])[];

const ROWS_SHOWN = 5;

/** A line that a script printed: a JSON list of values, or one value. */
export function parseRow(line: string): Rows[number] {
  try {
    const value = parseExactJson(line);
    return Array.isArray(value) ? (value as Plain[]) : [value];
  } catch {
    return [line];
  }
}

/** @returns a sentence about the rows that only one side has, or has more often; `undefined` if there are none. */
export function findDifference(own: Rows, other: Rows, otherName: string): string | undefined {
  const counts = new Map<string, { readonly row: Rows[number]; own: number; other: number }>();
  for (const [side, rows] of [["own", own] as const, ["other", other] as const])
    for (const row of rows) {
      const key = JSON.stringify(row.map(normalize));
      const count = counts.get(key) ?? { row, own: 0, other: 0 };
      count[side]++;
      counts.set(key, count);
    }
  const differing = [...counts.values()].filter((count) => count.own !== count.other);
  if (differing.length === 0) return undefined;
  const shown = differing.slice(0, ROWS_SHOWN).map(({ row, ...count }) => {
    const cells = truncate(row.map((cell) => normalize(cell) ?? "null").join(", "), 100);
    return `(${cells}) is ${formatTimes(count.own)} here and ${formatTimes(count.other)} there`;
  });
  const more = differing.length > ROWS_SHOWN ? `; ${differing.length - ROWS_SHOWN} more differ` : "";
  return `its ${own.length === 1 ? "row differs" : `${own.length} rows differ`} from the ${other.length} of ${otherName}: ${shown.join("; ")}${more}`;
}

/** Stores and protocols type values differently, so `5`, `"5"` and `"5.00"` are one value. */
function normalize(cell: Plain): string | null {
  if (cell === null) return null;
  const text = typeof cell === "string" ? cell : toCanonicalText(cell);
  return /^-?\d+\.\d+$/.test(text) ? text.replace(/\.?0+$/, "") : text;
}

function formatTimes(count: number): string {
  return ["missing", "once", "twice"][count] ?? `${count} times`;
}
