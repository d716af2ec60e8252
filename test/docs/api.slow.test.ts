import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { apiPages } from "../../scripts/reference/api.mjs";
import { readText } from "../read-text.mjs";
import { FAULT_KINDS } from "../sim/faults/built-in.ts";

it("docs/reference/api has what the doc comments say now (npm run docs writes it)", { timeout: 240_000 }, async () => {
  const pages = await apiPages(process.cwd(), FAULT_KINDS);
  const written = readdirSync("docs/reference/api").map((name) => `docs/reference/api/${name}`);
  expect(written.toSorted()).toEqual(Object.keys(pages).toSorted());
  expect(written.filter((path) => readText(path) !== pages[path])).toEqual([]);
});
