import { existsSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { buildModel } from "../../src/report/model/build-model.ts";
import { encodeModel } from "../../src/report/packed/data-block.ts";
import { recordText } from "../../src/trace/text-trace.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { patchScenario, type ScenarioPatch } from "../../src/lab/scenario/patch.ts";
import { renderGolden, type GoldenPage } from "./render.mjs";
import { readText } from "../read-text.mjs";

interface Golden {
  readonly name: string;
  readonly path: string;
  readonly seed: string;
  readonly patch?: ScenarioPatch;
}

const folder = new URL("./", import.meta.url);
const goldens = JSON.parse(readText(new URL("goldens.json", folder))) as Golden[];
const pagesFile = new URL("pages.json", folder);
const pages = JSON.parse(readText(pagesFile)) as Record<string, GoldenPage>;
const isUpdate = process.env["UPDATE_GOLDEN"] === "1";

// A changed golden for the same seed is a breaking change: its commit says why.
describe("golden traces", () => {
  for (const golden of goldens) {
    const file = new URL(`${golden.name}.trace`, folder);
    const isPresent = existsSync(file) && existsSync(golden.path);
    it.skipIf(!isUpdate && !isPresent)(`tells ${golden.name} exactly as it was told before`, async () => {
      const tools = { loadFile, runScenario, patchScenario, recordText, buildModel, encodeModel };
      const { text, page } = await renderGolden(tools, golden);
      expect(text.split("\n").length).toBeLessThanOrEqual(902);
      if (isUpdate) {
        writeFileSync(file, text);
        pages[golden.name] = page;
        writeFileSync(pagesFile, `${JSON.stringify(pages, undefined, 2)}\n`);
      }
      expect(text).toBe(readText(file));
      // The report's data may change when the report does; on one version of Node and the next it is the same.
      expect(page).toEqual(pages[golden.name]);
    });
  }
});
