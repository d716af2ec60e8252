import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { offencesIn, paragraphsOfPage, privateWordsIn } from "../../scripts/plain-english.mjs";

const PAGES = globSync(["*.md", "docs/**/*.md", "examples/**/*.md", "scenarios/**/*.md"], {
  ignore: "**/node_modules/**",
});

test.each(PAGES)("%s is in plain English", (page) => {
  expect(paragraphsOfPage(readFileSync(page, "utf8")).flatMap(offencesIn)).toEqual([]);
});

test.each(PAGES.filter((page) => page !== "CHANGELOG.md"))("%s uses the field's words", (page) => {
  expect(paragraphsOfPage(readFileSync(page, "utf8")).flatMap(privateWordsIn)).toEqual([]);
});

test("a page is read by paragraph, heading, item and cell, without its code", () => {
  const page = "# What it is\n\nOne\nline.\n\n```\nnobody\n```\n\n- first\n- `a`, `b` and `c`\n\n| cell | somebody |\n";
  expect(paragraphsOfPage(page)).toEqual(["What it is", "One line.", "first", "`a`, `b` and `c`", "cell", "somebody"]);
  expect(paragraphsOfPage(page).flatMap(offencesIn)).toHaveLength(2);
});

test.each([
  "The node tells its peers.",
  "It heard nothing.",
  "The file is loaded anew.",
  "The runtime has a stand-in.",
  "Time stands still.",
  "Each planted bug is caught.",
])("a private word is found in: %s", (sentence) => {
  expect(privateWordsIn(sentence)).not.toEqual([]);
});

test("quotations, code and common idioms have no private words", () => {
  expect(privateWordsIn('It prints "time stands still". `heardBy` is public. Ids tell runs apart.')).toEqual([]);
});
