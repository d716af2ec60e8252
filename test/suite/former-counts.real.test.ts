// A corrected count must not make a row worse that an earlier release has accepted.
import { expect, it } from "vitest";
import { createFolder } from "./folder.ts";

const SCENARIO = `
nodes:
  - { name: pay, program: http-stub, config: { routes: { GET /rates: {} } } }
  - { name: app, run: ./app.mjs, after: pay }
workload:
  - kind: http
    target: http://app
    rate: 2/s
    until: 20s
    keepGoing: true
    steps: [{ request: GET /rates, expect: 200 }, { request: GET /health, expect: 200 }]
faults: [{ kind: partition, shape: split, groups: [[app], [pay]], at: 4s, for: 10s }]
`;

const APP = `
import { createServer } from "node:http";
createServer((request, response) => {
  if (request.url === "/health") return response.end();
  fetch("http://pay/rates", { signal: AbortSignal.timeout(200) })
    .then((answer) => answer.text())
    .then(() => response.end(), () => response.writeHead(503).end());
}).listen(80);
`;

/** As version 0.11.0 has measured it, with no request of `GET /rates` unserved. */
const ACCEPTED = `
version: 2
faultline: 0.11.0
revision: 2
timings: 8
nodes: {pay: 1, app: 1}
work:
  GET /health: {every: 1s, metrics: [downtime, recovery, unserved, wait]}
  GET /rates: {every: 1s, metrics: [downtime, recovery, unserved, wait]}
rows:
  written faults:
    load: http 2/s, 1 client, GET×2
    faults: partition split at 4s for 10s
    work:
      GET /rates:
        downtime: [10.01s, 10.02s, 10.03s]
        wait: [0.17s, 0.19s, 0.2s]
`;

it("counts a round with keepGoing by its last step until the update", { timeout: 120_000 }, () => {
  const folder = createFolder({ "k.yaml": SCENARIO, "app.mjs": APP, "k.accepted": ACCEPTED });
  const run = (flags = "") => folder.run(`run k.yaml --workers 1 --no-report ${flags}`.trim());
  expect(run().code).toBe(0);
  run("--update");
  expect(folder.read("k.accepted")).toContain("unserved: [10, 10, 10]");
});
