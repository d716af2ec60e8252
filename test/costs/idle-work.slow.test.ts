// Downtime is a time in which work that was due stood still.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../src/index.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-idle-work-"));
afterAll(() => rmSync(folder, { recursive: true }));
const STORE = { name: "store", run: join(import.meta.dirname, "programs/store.mjs") };

function write(name: string, code: string): string {
  writeFileSync(join(folder, name), code);
  return join(folder, name);
}

async function measureDowntime(scenario: object) {
  const { result } = await runScenario({ name: "idle", ...scenario } as ScenarioInput, { seed: 1 });
  return result.metrics?.["downtime"]?.byWork ?? {};
}

it.for([
  ["only twice", "setTimeout", ["POST /rows to store"]],
  ["every 25 s", "setInterval", ["POST /rows to store", "POST /sessions to store"]],
] as const)("measures a call that comes %s only if it goes on", async ([, timer, measured]) => {
  const run = write(
    `${timer}.mjs`,
    `const post = (path) => fetch("http://store" + path, { method: "POST" }).then((answer) => answer.text(), () => {});
     setInterval(post, 1000, "/rows");
     post("/sessions");
     ${timer}(post, 25_000, "/sessions");`,
  );
  const nodes = [STORE, { name: "worker", run, after: "store" }];
  const faults = [{ kind: "kill", node: "store", at: "5s", for: "2s" }];
  expect(Object.keys(await measureDowntime({ nodes, faults, duration: "30s" })).sort()).toEqual(measured);
});

it("says that an outage has not ended if a step is refused to the end of the run", async () => {
  const run = write(
    "api.mjs",
    `import { createServer } from "node:http";
     createServer((_, answer) => fetch("http://store/rows").then(() => answer.end(), () => answer.writeHead(404).end())).listen(80);`,
  );
  const downtime = await measureDowntime({
    nodes: [STORE, { name: "api", run, after: "store" }],
    workload: [{ kind: "http", target: "http://api", clients: 1, rate: "1/s", steps: [{ request: "POST /orders" }] }],
    faults: [{ kind: "kill", node: "store", at: "5s" }],
    duration: "20s",
  });
  expect(downtime["POST /orders"]).toMatchObject({ isOpen: true });
});
