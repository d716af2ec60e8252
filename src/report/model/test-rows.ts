import type { Band, ReportModel } from "./model.ts";

const ROWS_MAX = 4;

/** The steps of a test in rows without overlap. A step stands below those around it, and is left out if no row is free. */
export function listTestRows({ test }: ReportModel): Band[][] {
  const rows: Band[][] = Array.from({ length: ROWS_MAX }, () => []);
  for (const { name, from, to, depth, hasFailed } of test?.steps ?? []) {
    const row = rows.slice(depth).find((bands) => (bands.at(-1)?.to ?? 0) <= from);
    const tone = hasFailed === true ? "error" : "success";
    row?.push({ from, to, value: name, words: name, letter: "", tone, isShown: true, record: -1, cause: -1 });
  }
  return rows.filter(({ length }) => length > 0);
}
