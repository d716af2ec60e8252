import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";
import { pages } from "./snippets.ts";

it("the manual lists its twenty pages to read", () => {
  const toRead = pages().filter((page) => /^docs\/(start|guides)\//.test(page));
  expect(toRead).toHaveLength(readText("docs/README.md").match(/^\d+\. /gm)!.length);
  expect(toRead).toHaveLength(20);
});
