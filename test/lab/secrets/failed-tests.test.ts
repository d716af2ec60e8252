import { join } from "node:path";
import { expect, it } from "vitest";
import { assertHolds } from "../../../src/integrations/tests/assert-holds.ts";
import { matchers } from "../../../src/integrations/vitest/matchers.ts";
import { replayRun } from "../../../src/runner/replay.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { maskRun } from "../../../src/catalog/find-secrets.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const folder = testFolder();
const program = 'console.log("key", process.env.A_KEY); setTimeout(() => { throw new Error(process.env.A_KEY); }, 5);';
const scenario = {
  name: "throws",
  nodes: [{ name: "a", run: join(folder.path, folder.write("a.js", program)), env: { A_KEY: "first1Key" } }],
  duration: "1s",
};

it.each([true, false])("masks a secret in a failed test, with keepTrace: %s", async (keepTrace) => {
  const run = await runScenario(scenario, { seed: "1", keepTrace });
  const messages = [matchers.toHold(run).message(), matchers.toHold(run, "no-uncaught-exception").message()];
  for (const message of messages) expect(message).toContain("Error: •••");
  expect(() => assertHolds(run)).toThrow("Error: •••");
  expect(() => assertHolds(run)).not.toThrow("first1Key");
  expect(JSON.stringify({ ...run.result, scenario: null })).not.toContain("first1Key");
});

it("replays a result in memory, and a stored one", async () => {
  const run = await runScenario(scenario, { seed: "1", keepTrace: true });
  expect((await replayRun(run)).isSame).toBe(true);
  const { result } = maskRun(run);
  expect(await replayRun({ result }).then(() => "replayed", String)).toContain("RESULT_MASKED");
  const from = join(folder.path, folder.write("throws.json", JSON.stringify(scenario)));
  const stored = maskRun({ result: { ...run.result, source: { path: from, sha256: "" } } });
  expect(JSON.stringify(stored)).not.toContain("first1Key");
  expect((await replayRun(stored)).isSame).toBe(true);
});

it("keeps a secret out of the message about an invalid scenario", async () => {
  const nodes = [{ ...scenario.nodes[0], env: { A_KEY: ["first1Key"] } }];
  const error = await runScenario({ ...scenario, nodes } as never, { seed: "1" }).catch(String);
  expect(error).toContain("A_KEY");
  expect(error).not.toContain("first1Key");
});
