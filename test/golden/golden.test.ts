// Runs with written faults, one event a line. `UPDATE_GOLDEN=1` rewrites them, and the commit says why they changed.
import { writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { patchScenario, type ScenarioPatch } from "../../src/lab/scenario/patch.ts";
import { recordText } from "../../src/trace/text-trace.ts";
import { readText } from "../read-text.mjs";
import { textTrace } from "./text-trace.mjs";

interface Golden {
  readonly name: string;
  readonly path: string;
  readonly seed: string;
  readonly patch?: ScenarioPatch;
}

const goldens = JSON.parse(readText(new URL("goldens.json", import.meta.url))) as Golden[];

it.each(goldens)("tells $name exactly as it was told before", async ({ name, path, seed, patch = {} }) => {
  const [loaded] = await loadFile(path);
  const { result, trace } = await runScenario(patchScenario(loaded!.input, patch), { seed, keepTrace: true });
  const heading = `# ${result.scenarioName} seed ${seed}: ${result.counts.records} records, digest ${result.digest}`;
  const text = `${heading}\n${textTrace(trace!, recordText)}`;
  expect(text.split("\n").length).toBeLessThanOrEqual(902);

  const file = new URL(`${name}.trace`, import.meta.url);
  if (process.env["UPDATE_GOLDEN"] === "1") writeFileSync(file, text);
  expect(text).toBe(readText(file));
});
