// What a red build says without git.
import { expect, it } from "vitest";
import { createFolder } from "./folder.ts";

const STUB =
  "{ name: pay, program: http-stub, config: { routes: { POST /charges: { takes: 300ms, idempotencyKey: Idempotency-Key } } } }";

it("repeated work gets a failure's page, with one id and its line", async () => {
  const { runWarm, edit, read } = createFolder({
    "payer.mjs": `setInterval(() => charge(crypto.randomUUID()), 1000);
function charge(order) {
  const request = { method: "POST", headers: { "idempotency-key": order }, body: JSON.stringify({ order }) };
  fetch("http://pay/charges", request).then((answer) => answer.text(), () => setTimeout(charge, 500, order));
}`,
    "payer.yaml": `nodes: [{ name: payer, run: ./payer.mjs }, ${STUB}]
incidents: { only: [connections to pay are reset], timings: 1 }
duration: 20s`,
  });
  expect((await runWarm("run payer.yaml -u --no-report")).code).toBe(0);
  edit("payer.mjs", 'key": order', 'key": crypto.randomUUID()');
  const { stdout } = await runWarm("run payer.yaml");
  expect(stdout).toMatch(
    /repeated work 0 → 1 for pay POST \/charges\n.*such as "[\da-f-]{36}"[^]*again at payer.mjs:4/,
  );
  expect(read(/report (\S+timeline.html)/.exec(stdout)![1]!)).toMatch(
    /pill failed[^]*POST \/charges took effect twice[^]*payer.mjs:4/,
  );
});

it("a change that needs no fault is said first, and once for all rows", async () => {
  const { runWarm, edit } = createFolder({
    "pos.yaml": `nodes: [{ program: pos-adapter, name: pos, config: { syncInterval: 1s } }, { name: redis, program: redis }, { name: ofd, program: ofd }]
workload: [{ kind: receipts, prefix: till, rate: 1/s }]
incidents: { only: [a clock is set back, pos is deployed], timings: 1 }
duration: 30s`,
  });
  expect((await runWarm("run pos.yaml -u --no-report")).stdout).toMatch(/Most expensive: pos is deployed/);
  edit("pos.yaml", "syncInterval: 1s", "syncInterval: 8s");
  expect((await runWarm("run pos.yaml --no-report")).stdout).toMatch(
    /^✗ .* got worse\n {2}The run without faults has changed too: delay of the slowest receipt[^]*1 more row got worse/,
  );
});

it("a failure that the restart alone causes gets no advice about the first connection", async () => {
  const { runWarm } = createFolder({
    "app.mjs": `import fs from "node:fs";
const isFirst = !fs.existsSync("pid");
fs.writeFileSync("pid", "1");
setInterval(() => isFirst && fetch("http://pay/charges", { method: "POST" }).catch(() => {}), 1000);`,
    "app.yaml": `nodes: [{ name: app, run: ./app.mjs }, ${STUB}]
incidents: { only: [pay is down at a start], timings: 1 }
duration: 15s`,
  });
  const { stdout } = await runWarm("run app.yaml --no-report");
  expect(stdout).toContain("work-resumes failed");
  expect(stdout).not.toContain("Usual remedy");
});

it.each([
  ['open().on("data", () => {}).on("error", () => {});', true],
  ['const stream = open();\nstream.on("error", () => {});', true],
  ['open();\nresponse.on("error", () => {});', false],
])("an error inside the call is told from a missing listener in: %s", async (code, isEarly) => {
  const { runWarm } = createFolder({
    "app.cjs": `function open() {
  const emitter = new (require("events"))();
  emitter.emit("error", new Error("unavailable"));
  return emitter;
}
require("http").createServer((_, response) => {\n${code}\n}).listen(80);`,
    "app.yaml": `nodes: [{ name: app, run: ./app.cjs }]
workload: [{ kind: http, target: "http://app", rate: 1/s, until: 1s, steps: [{ request: GET / }] }]`,
  });
  const { stdout } = await runWarm("run app.yaml --no-report");
  expect(stdout).toMatch(
    isEarly ? /before its caller could add the listener at app.cjs:7[^]*A GET \// : /has no listener/,
  );
  expect(stdout.match(/its EventEmitter emits/g)).toHaveLength(1);
});

it("an effect that overtakes the last request of its unit is not lost", async () => {
  const { runWarm } = createFolder({
    "app.mjs": `import { createServer } from "node:http";
import { text } from "node:stream/consumers";
createServer(async (request, response) => {
  const body = await text(request);
  if (request.url === "/orders") setTimeout(() => fetch("http://pay/charges", { method: "POST", body }), 500);
  response.end();
}).listen(80);`,
    "app.yaml": `nodes: [{ name: app, run: ./app.mjs }, ${STUB}]
workload:
  - kind: http
    target: http://app
    rate: 2/s
    until: 20s
    steps: [{ request: POST /orders, keep: { order: "{uuid}" }, json: { id: "{order}" } }, { request: POST /views, json: { id: "{order}" } }]
faults: [{ kind: delay, links: [[app, c1]], by: 1s, at: 10s, for: 5s }]`,
  });
  const { metrics } = JSON.parse((await runWarm("run app.yaml --json --no-report")).stdout);
  expect(metrics.lost.byWork).toEqual({ "app POST /views → pay POST /charges": { value: 0 } });
});
