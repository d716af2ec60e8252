import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, it } from "vitest";

const { formatComponentOptions } = createRequire(import.meta.url)("../../scripts/reference/component-options.mjs") as {
  formatComponentOptions: (root: string) => string[];
};

it("docs/reference/options.md has the options that the types have now (npm run docs writes it)", () => {
  expect(readFileSync("docs/reference/options.md", "utf8")).toContain(
    formatComponentOptions(process.cwd()).join("\n\n"),
  );
});
