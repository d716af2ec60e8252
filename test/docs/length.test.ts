import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";
import { pages } from "./snippets.ts";

/** Counts as `wc -w` does, so code and tables count too. */
function countWords(paths: readonly string[]): number {
  return paths.reduce((sum, path) => sum + (readText(path).match(/\S+/g)?.length ?? 0), 0);
}

it("the generated pages have at most 30,000 words", () => {
  const generated = ["api", "checks", "cli", "faults", "scenario"].map((name) => `docs/reference/${name}.md`);
  expect(countWords(generated)).toBeLessThanOrEqual(30_000);
});

it("the README has at most 700 words", () => {
  expect(countWords(["README.md"])).toBeLessThanOrEqual(700);
});

it("the manual has at most 100,000 words", () => {
  expect(countWords(pages())).toBeLessThanOrEqual(100_000);
});
