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
  ["for each client that connects", 0, false],
  ["every 25 s too", 25_000, true],
] as const)("measures a call that comes %s only if it goes on", async ([, period, isMeasured]) => {
  const run = write(
    `server-${period}.mjs`,
    `import { createServer } from "node:http";
     import { text } from "node:stream/consumers";
     const post = (path) => fetch("http://store" + path, { method: "POST" }).then((answer) => answer.text(), () => {});
     const elements = [];
     createServer(async (asked, answer) => {
       const body = await text(asked);
       await post(asked.url === "/open" ? "/sessions" : "/rows");
       if (asked.url === "/put") elements.push(body);
       answer.end((asked.url === "/take" && elements.shift()) || "null");
     }).listen(80);
     if (${period} > 0) setInterval(post, ${period}, "/sessions");`,
  );
  const client = write(
    "client.mjs",
    `const send = (path, body) => fetch("http://server" + path, { method: "POST", body }).then((answer) => answer.json());
     export const open = async () => void (await send("/open"));
     export const enqueue = (value) => send("/put", String(value));
     export const dequeue = () => send("/take");`,
  );
  const downtime = await measureDowntime({
    nodes: [STORE, { name: "server", run, after: "store" }],
    workload: [{ kind: "queue", client, target: "server", clients: 1, rate: "2/s", until: "30s" }],
    faults: [{ kind: "kill", node: "store", at: "9s", for: "1s" }],
  });
  expect(downtime).toHaveProperty(["enqueue"]);
  expect("POST /sessions to store" in downtime).toBe(isMeasured);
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
