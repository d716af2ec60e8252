// Bounds the work of the tables of the cluster's tutorial and of the store's example. Unlike CPU time, these counts are equal on every machine.
// The bounds are a tenth above the counts.
import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { watchSimulations, type EndedSimulation } from "../../src/lab/run/simulations.ts";
import { runRows } from "../../src/suite/run-rows.ts";
import { openSuite } from "../../src/suite/suite-run.ts";
import { testFolder } from "../e2e/run-cli.ts";
import { snippetsOf } from "./snippets.ts";

const folder = testFolder();
/** Each table takes about half a minute. */
const LONG = { timeout: 300_000 };

function writeFilesOf(page: string): void {
  mkdirSync(join(folder.path, "scenarios"), { recursive: true });
  for (const { language, text } of snippetsOf(page)) {
    const file = /^(?:#|\/\/) (\S+\.mjs|scenarios\/\S+)\n/.exec(text)?.[1];
    if (file !== undefined && language !== "diff") folder.write(file, text);
  }
}

/** Runs a red table without its explanations. */
async function runTable(scenario: string) {
  const made: EndedSimulation[] = [];
  onTestFinished(watchSimulations({ onEnd: (simulation) => made.push(simulation) }));
  const [loaded] = await loadFile(join(folder.path, scenario));
  const suite = await openSuite(loaded!, { output: undefined, isUpdate: false });
  await runRows(suite.all, { workers: 1 });
  expect(made).not.toEqual([]);
  const count = (wanted: string): number => made.filter(({ purpose }) => purpose === wanted).length;
  return {
    failedRows: suite.all.filter((row) => row.judge().verdict === "failed").length,
    simulations: made.length,
    baselines: count("baseline"),
    controls: count("control"),
    events: made.reduce((sum, { events }) => sum + events, 0),
  };
}

it("the cluster's red table shares one baseline, and its failed rows share their controls", LONG, async () => {
  writeFilesOf("docs/start/test-your-cluster.md");
  const table = await runTable("scenarios/cluster.yaml");
  expect(table.failedRows).toBeGreaterThanOrEqual(9);
  expect(table.baselines).toBeLessThanOrEqual(1);
  expect(table.controls).toBeLessThanOrEqual(3);
  expect(table.simulations).toBeLessThanOrEqual(42);
  expect(table.events).toBeLessThanOrEqual(355_000);
});

it("the store's red table learns its promises once", LONG, async () => {
  cpSync("examples/store", folder.path, { recursive: true });
  const table = await runTable("scenarios/store.yaml");
  expect(table.failedRows).toBeGreaterThanOrEqual(1);
  // The control run that fails is a row too, and its load is shorter than that of the table's baseline.
  expect(table.baselines).toBeLessThanOrEqual(2);
  expect(table.controls).toBeLessThanOrEqual(4);
  expect(table.simulations).toBeLessThanOrEqual(29);
  expect(table.events).toBeLessThanOrEqual(200_000);
});
