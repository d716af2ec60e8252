import { globSync } from "node:fs";
import { expect, it } from "vitest";
import { readText } from "../read-text.mjs";

it("outputs read the account of a run, and not the stored fields of its two explanations", () => {
  const files = globSync("src/{output,report,integrations}/**/*.{ts,tsx}");
  expect(files).not.toEqual([]);
  expect(files.filter((file) => /[cC]lusterExplanation|\.explanation\b/.test(readText(file)))).toEqual([]);
});
