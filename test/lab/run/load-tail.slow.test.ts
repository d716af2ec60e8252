import { join } from "node:path";
import { expect, it } from "vitest";
import { loadScenarios } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { createFolder } from "../../suite/folder.ts";

it("keeps the load after a long outage until the history has enough answers for a verdict", async () => {
  const { path } = createFolder({
    "server.mjs": `import { createServer } from "node:http";
import { randomUUID } from "node:crypto";
createServer((_, response) => response.end(randomUUID())).listen(80);`,
    "client.mjs": `export const generate = async () => (await fetch("http://n/")).text();`,
    "ids.yaml": `nodes: [{ name: n, run: ./server.mjs }]
workload: [{ kind: unique-ids, client: ./client.mjs, clients: 2, rate: 10/s, until: 200s }]
faults: [{ kind: kill, node: n, at: 1s, for: 60s }]
explore: { tail: [500ms, 25s] }
`,
  });
  const [loaded] = await loadScenarios([join(path, "ids.yaml")]);
  const { result } = await runScenario(loaded!, { seed: "1" });
  expect(result.verdicts.find(({ checker }) => checker === "enough-operations")).toMatchObject({ verdict: "holds" });
  expect(result.endTime).toBeLessThan(100_000_000);
});
