// Declares one test for each kind of warning, in any runner: one for each scenario here, and two scripts.
import { readdirSync } from "node:fs";
import { simulate } from "faultline";

const api = { nodes: [{ name: "api", run: "node.mjs" }] };

export function declareAll(test, simTest) {
  for (const file of readdirSync(".").filter((name) => name.endsWith(".yaml"))) simTest(file, file);
  test("script", () => simulate(api, (sim) => sim.sleep("1s").then(() => sim.state("api", "unheard-of"))));
  test("a script's fault", () => simulate(api, (sim) => (sim.restart("leader"), sim.sleep("1s"))));
}
