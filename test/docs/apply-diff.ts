import { readFileSync, writeFileSync } from "node:fs";
import { expect } from "vitest";

/** Makes the change that a `diff` block shows. Its old lines must be in the file exactly once. */
export function applyDiff(file: string, lines: readonly string[]): void {
  const without = (mark: string): string =>
    lines.flatMap((line) => (line.startsWith(mark) ? [] : `${line.slice(1)}\n`)).join("");
  const parts = readFileSync(file, "utf8").split(without("+"));
  expect(parts, `${file} has the lines\n${without("+")}`).toHaveLength(2);
  writeFileSync(file, parts.join(without("-")));
}
