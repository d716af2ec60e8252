import { join } from "node:path";
import { expect, it } from "vitest";
import { loadScenarios } from "../../src/cli/scenario-files.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { createFolder } from "../suite/folder.ts";

it.each([
  ["a fault has held it for its whole time limit", "3s", "", "holds"],
  ["a fault has held it for nearly all of that", "2990ms", "", "holds"],
  ["it hangs after a brief fault", "200ms", "/orders/3", "violated"],
])("blames a timeout on the right one if %s", async (_, length, hangs, outcome) => {
  const { path } = createFolder({
    "api.mjs": `import { createServer } from "node:http";
createServer(({ url }, response) => url === "${hangs}" || setTimeout(() => response.end(), 50)).listen(80);`,
    "api.yaml": `nodes: [{ name: api, run: ./api.mjs }]
workload:
  - { kind: http, target: "http://api", clients: 1, rate: 1/s, until: 10s, steps: [{ request: "POST /orders/{n}", expect: 200, timeout: 3s }] }
faults: [{ kind: hold, at: { before: c -> api POST /orders/*, nth: 3 }, for: ${length} }]
`,
  });
  const [loaded] = await loadScenarios([join(path, "api.yaml")]);
  const { result } = await runScenario(loaded!, { seed: "1" });
  expect(result.counts.operations).toBeGreaterThan(5);
  expect(result.verdicts.find(({ checker }) => checker === "clients-succeed")?.verdict).toBe(outcome);
});
