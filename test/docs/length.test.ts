import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";
import { pages } from "./snippets.ts";

/** Counts as `wc -w` does, with code blocks and tables. */
const countWords = (page: string): number => readText(page).match(/\S+/g)!.length;

it("the pages to read have at most 16,500 words", () => {
  const toRead = pages().filter((page) => /^docs\/(start|guides)\//.test(page));
  expect(toRead).toHaveLength(readText("docs/README.md").match(/^\d+\. /gm)!.length);
  expect(toRead.map(countWords).reduce((sum, words) => sum + words)).toBeLessThanOrEqual(16_500);
});

it("the README has at most 1,081 words and 146 lines", () => {
  expect(countWords("README.md")).toBeLessThanOrEqual(1_081);
  expect(readText("README.md").trimEnd().split("\n").length).toBeLessThanOrEqual(146);
});
