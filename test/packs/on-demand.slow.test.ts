import { expect, it } from "vitest";
import { loadFile, scenarioFiles } from "../../src/cli/scenario-files.ts";
import { listSimulatedNames } from "../../src/packs/on-demand.ts";
import { expectSameResult } from "./on-demand.ts";

it("gives each scenario of the package the same result with its packs as with all", { timeout: 900_000 }, async () => {
  const loaded = await Promise.all(scenarioFiles(["scenarios"]).map((file) => loadFile(file)));
  const simulated = loaded.flat().filter(({ input }) => listSimulatedNames(input) !== undefined);
  expect(simulated.length).toBeGreaterThan(50);
  for (const { input } of simulated) await expectSameResult(input);
});
