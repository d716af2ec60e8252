// Rows and operations that end a whole group, cut a shutdown short, or ask a Node.js server for its status.
import { expect, it } from "vitest";
import { createFolder } from "../../suite/folder.ts";

it("kills a service between the calls of its shutdown", async () => {
  const folder = createFolder({
    "registry.cjs": `let isDraining = false;
require("node:http").createServer(({ url }, response) => {
  if (url !== "/work") isDraining = url === "/draining" || (url === "/hello" && isDraining && !process.env.FIXED);
  response.writeHead(url === "/work" && isDraining ? 503 : 200).end();
}).listen(80);`,
    "worker.cjs": `const tell = (word) => fetch("http://registry/" + word, { method: "POST" }).catch(() => {});
require("node:http").createServer().listen(80, () => tell("hello"));
setInterval(() => tell("work"), 1000);
process.on("SIGTERM", () => tell("draining").then(() => setTimeout(() => tell("gone").then(() => process.exit()), 500)));`,
    "s.yaml": `nodes: [{ name: registry, run: ./registry.cjs, env: {} }, { name: worker, run: ./worker.cjs, after: registry }]
duration: 10s
incidents: { timings: 1, only: [worker is killed while it shuts down] }`,
  });
  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({
    code: 1,
    text: expect.stringContaining("shuts down"),
  });
  folder.edit("s.yaml", "env: {}", "env: { FIXED: 1 }");
  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({
    code: 0,
    text: expect.stringContaining("1 survived"),
  });
});

it("has that row if a shutdown begins with the same call as the start", async () => {
  const folder = createFolder({
    "registry.cjs": `require("node:http").createServer((_, response) => response.end()).listen(80);`,
    "worker.cjs": `const tell = (word) => fetch("http://registry/" + word, { method: "POST" });
tell("services");
setInterval(() => tell("work"), 1000);
process.on("SIGTERM", () => tell("services").then(() => tell("gone")).then(() => process.exit()));`,
    "s.yaml": `nodes: [{ name: registry, run: ./registry.cjs }, { name: worker, run: ./worker.cjs, after: registry }]
duration: 10s
incidents: { only: [worker] }`,
  });
  expect((await folder.runWarm("list s.yaml")).text).toContain("worker is killed while it shuts down");
});

it("lets the fault of a member outlast a session that is only a timestamp", async () => {
  const folder = createFolder({
    "member.cjs": `const peers = process.env.PEERS.split(",");
const seenAt = new Map(peers.map((peer) => [peer, performance.now()]));
require("node:http").createServer(({ url }, response) => response.end(void seenAt.set(url.slice(1), performance.now()))).listen(80);
setInterval(() => {
  for (const peer of peers) {
    if (performance.now() - seenAt.get(peer) > 9000) console.log("a session has ended");
    fetch("http://" + peer + "/" + process.env.ID, { method: "POST", signal: AbortSignal.timeout(500) }).catch(() => {});
  }
}, 1000);`,
    "s.yaml": `nodes: [{ name: n, count: 3, run: ./member.cjs, env: { ID: "{id}", PEERS: "{peers}" } }]
duration: 10s
incidents: { timings: 1, only: [a member of n is isolated] }`,
  });
  const [, seconds] = /a member of n is isolated +1 timing, fault of ([\d.]+) s/.exec(
    (await folder.runWarm("list s.yaml")).text,
  )!;
  // The session and one more turn of its check.
  expect(Number(seconds)).toBeGreaterThan(10);
});

it("takes all nodes of a dependency down, and restarts them in turn", async () => {
  const folder = createFolder({
    "server.cjs": `require("node:http").createServer((_, response) => response.end()).listen(80);`,
    "user.cjs": `const timer = setInterval(() => Promise.any([1, 2].map((i) => fetch("http://db" + i, { method: "POST" }))).catch(() => clearInterval(timer)), 1000);
setInterval(() => {}, 60000);`,
    "s.yaml": `nodes: [{ name: db, count: 2, run: ./server.cjs }, { name: user, run: ./user.cjs, after: db }]
duration: 10s
incidents: { timings: 1, only: [db is down, all of db is down, db has a rolling restart] }`,
  });
  const { text } = await folder.runWarm("run s.yaml --no-report");
  expect(text).toMatch(/✗ all of db is down[^]*1 failed, 2 survived/);
});

it("shows the status of Node.js members, and upgrades them in a row and in a search", async () => {
  const server = (version: number) => `require("node:http").createServer(({ url }, response) => {
  if (url === "/status") return response.end(JSON.stringify({ name: process.env.ID, role: "peer" }));
  response.writeHead(${version === 1 ? 200 : 404}).end();
}).listen(8000);
setInterval(() => process.env.PEERS.split(",").forEach((peer) => fetch("http://" + peer + ":8000/status").then((answer) => answer.text(), () => {})), 1000);`;
  const folder = createFolder({
    "app/v1.cjs": server(1),
    "app/v2.cjs": server(2),
    "app/s.yaml": `nodes:
  - { name: n, count: 3, run: ./v1.cjs, env: { ID: "{id}", PEERS: "{peers}" }, upgrade: { run: ./v2.cjs }, status: { request: GET /status } }
workload: [{ kind: http, target: "http://n:8000", clients: 3, rate: 3/s, until: 10s, steps: [{ request: POST /work, expect: 200 }] }]`,
    "app/table.yaml": `extends: ./s.yaml
incidents: { timings: 1, only: [n has a rolling restart, n is upgraded] }`,
    "app/upgrade.yaml": `extends: ./s.yaml
faults: [{ kind: restart, node: n2, how: stop, down: 100ms, run: ./v2.cjs, at: 2s }]`,
  });
  expect((await folder.runWarm("run app/upgrade.yaml")).text).toMatch(/n1 +json\.name: "n1"[^]*n3 +json\.name: "n3"/);
  expect(await folder.runWarm("explore app/s.yaml --runs 12 --bail --shrink-for 1s --no-report")).toMatchObject({
    code: 1,
    // Only the second version gives that answer.
    text: expect.stringContaining("POST /work got 404"),
  });
  expect((await folder.runWarm("run app/table.yaml --no-report")).text).toMatch(
    /✗ n is upgraded[^]*POST \/work got 404[^]*1 failed, 1 survived/,
  );
  folder.edit("app/v2.cjs", "404", "200");
  expect(await folder.runWarm("run app/table.yaml --no-report")).toMatchObject({ code: 0 });
});

it("upgrades a service beside its extra replica", async () => {
  const folder = createFolder({
    "api.cjs": `const server = require("node:http").createServer((_, response) => response.writeHead(Number(process.env.STATUS)).end()).listen(80);
process.on("SIGTERM", () => server.close());`,
    "s.yaml": `nodes: [{ name: api, count: 2, run: ./api.cjs, env: { STATUS: 200 }, upgrade: { env: { STATUS: 404 } } }]
workload: [{ kind: http, target: "http://api", rate: 2/s, steps: [{ request: GET /, expect: 200 }] }]
incidents: { timings: 1, only: [api is deployed, api is upgraded] }`,
  });
  expect((await folder.runWarm("run s.yaml --no-report")).text).toMatch(/✗ api is upgraded[^]*1 failed, 1 survived/);
});
