import { expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { runScenario } from "../../src/index.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { hasServer } from "../hosts/threaded/installed.ts";

it.skipIf(!hasServer("redis-server"))("shows both holders of a lock that two primaries have granted", async () => {
  const [loaded] = await loadFile("examples/sentinel/lock-twice.yaml");
  const run = await runScenario(loaded!, { seed: "7", keepTrace: true, isForPage: true });
  const { result, trace } = await explainRun(run, { isForPage: true });
  const { nodes, failure } = buildPageContent(result, trace!, { isBare: false }).model;
  const bands = nodes.flatMap(({ service }) => service?.tracks.find(({ name }) => name === "Locks")?.bands ?? []);
  const atFailure = bands.filter(({ from, to }) => from <= failure!.time && failure!.time < to);
  expect(atFailure.map(({ words }) => words)).toEqual(["holds lock lock:report", "holds lock lock:report"]);
});
