// Declares one test for each kind of warning, in any runner: one for each scenario here, and a script.
import { readdirSync } from "node:fs";
import { simulate } from "faultline";

const loaded = {
  nodes: [{ name: "stub", program: "http-stub", config: { routes: { "GET /": {} } } }],
  workload: [{ kind: "http", target: "http://stub", rate: "1/s", steps: [{ request: "GET /" }] }],
};

async function pauseAfterTheLoad(sim) {
  await sim.sleep("5m");
  sim.fault({ kind: "pause", node: "stub", for: "1s" });
  await sim.sleep("2s");
}

export function declareAll(test, simTest) {
  for (const file of readdirSync(".").filter((name) => name.endsWith(".yaml"))) simTest(file, file);
  test("script", () => simulate(loaded, pauseAfterTheLoad));
}
