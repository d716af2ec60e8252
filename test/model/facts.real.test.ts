// What a table does with the facts about a system, and with a failure that needs no fault.
import { expect, it } from "vitest";
import { createFolder } from "../suite/folder.ts";

const NOTES = {
  "notes.mjs": `import { createServer } from "node:http";
import { json } from "node:stream/consumers";
const notes = [];
let count = 0;
createServer(async (request, response) => {
  if (request.method === "GET") return response.setHeader("content-type", "application/json").end(JSON.stringify(notes));
  const note = await json(request);
  if (++count % 5 !== 0) notes.push(note);
  response.writeHead(201).end();
}).listen(80);`,
  "s.yaml": `nodes: [{ name: api, run: ./notes.mjs }]
workload: [{ kind: http, target: "http://api", rate: 1/s, steps: [{ request: POST /notes, json: { id: "{uuid}" } }, { request: GET /notes }] }]
incidents: { timings: 1, only: [a clock is set back] }`,
};

/** The lead passes on every two seconds. With the bug, a member that hears nobody takes it too. */
const TURNS = {
  "peer.mjs": `import { createServer } from "node:http";
const { ID, PEERS, BUG } = process.env;
let heardAt = Date.now();
const hasTurn = () => Date.now() % 2000 > 100 && (Math.floor(Date.now() / 2000) % 3) + 1 === Number(ID.slice(1));
createServer(({ url }, response) => {
  if (url === "/beat") heardAt = Date.now();
  const leads = hasTurn() || (BUG === "yes" && Date.now() - heardAt > 2000);
  response.writeHead(url === "/beat" || leads ? 200 : 503).end();
}).listen(80);
const beat = (peer) => fetch("http://" + peer + "/beat", { method: "PUT", signal: AbortSignal.timeout(400) }).catch(() => {});
setInterval(() => PEERS.split(",").forEach(beat), 500);`,
  "s.yaml": `nodes: [{ name: n, count: 3, run: ./peer.mjs, env: { ID: "{id}", PEERS: "{peers}", BUG: "no" } }]
workload: [{ kind: http, target: "http://n", clients: 3, rate: 6/s, until: 20s, steps: [{ request: POST /bookings }] }]
faults: [{ kind: partition, shape: isolate, node: n1, at: 8s, for: 10s }]`,
};

const FIXED_LEADER = {
  "peer.mjs": TURNS["peer.mjs"].replace("hasTurn() ||", 'ID === "n1" ||'),
  "s.yaml": TURNS["s.yaml"].replace(/faults.*/, "incidents: { timings: 1, only: [n has a rolling restart] }"),
};

it("tells a loss without faults once, and does not accept it", async () => {
  const folder = createFolder(NOTES);

  const { code, text } = await folder.runWarm("run s.yaml --no-report --update");

  expect(code, text).toBe(1);
  expect(text).toMatch(/✗ control run without faults +failed/);
  expect(text).toMatch(/A failure without faults cannot be accepted[^]*acknowledges POST \/notes/);
  expect(text).not.toMatch(/✗ a clock of api/);
  expect(text).toContain("could not be judged");
  expect(folder.read("s.accepted")).not.toContain("fails");
});

it("fails two leaders in a cluster whose lead rotates", async () => {
  const folder = createFolder(TURNS);
  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({ code: 0 });

  folder.edit("s.yaml", 'BUG: "no"', 'BUG: "yes"');

  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({
    code: 1,
    text: expect.stringContaining("no-split-brain failed"),
  });
});

it("holds a cluster to the one writer of its accepted results", async () => {
  const folder = createFolder(FIXED_LEADER);
  expect(await folder.runWarm("run s.yaml --no-report --update")).toMatchObject({ code: 0 });
  expect(folder.read("s.accepted")).toContain("writers: {n: one}");

  folder.edit("peer.mjs", 'ID === "n1"', "true");

  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({
    code: 1,
    text: expect.stringContaining("no-split-brain"),
  });
});

/** The holder of a lease in a store serves, and the others refuse. With the bug, only a refused renewal ends its term. */
const LEASE = {
  "store.mjs": `import { createServer } from "node:http";
let lease = { until: 0 };
createServer(({ url }, response) => {
  if (lease.holder === url || performance.now() > lease.until) lease = { holder: url, until: performance.now() + 3000 };
  response.end(String(lease.holder === url));
}).listen(80);`,
  "app.mjs": `import { createServer } from "node:http";
const { ID, BUG } = process.env;
let leadsUntil = 0;
createServer((_, response) => response.writeHead(performance.now() < leadsUntil ? 201 : 503).end()).listen(80);
setInterval(async () => {
  const askedAt = performance.now();
  const asked = fetch("http://store/" + ID, { method: "PUT", signal: AbortSignal.timeout(500) });
  const isGranted = await asked.then((answer) => answer.json()).catch(() => undefined);
  if (isGranted !== undefined) leadsUntil = !isGranted ? 0 : BUG === "yes" ? Infinity : askedAt + 2500;
}, ID === "app3" ? 600 : 700);`,
  "s.yaml": `nodes: [{ name: store, run: ./store.mjs }, { name: app, count: 3, run: ./app.mjs, env: { ID: "{id}", BUG: "no" } }]
workload: [{ kind: http, target: "http://app", clients: 3, rate: 3/s, steps: [{ request: POST /tickets }] }]
incidents: { timings: 1, only: [app is cut from store] }`,
};

it("aims the rows of a service at its measured writer", async () => {
  const folder = createFolder(LEASE);
  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({ code: 0 });

  folder.edit("s.yaml", 'BUG: "no"', 'BUG: "yes"');

  expect(await folder.runWarm("run s.yaml --no-report")).toMatchObject({
    code: 1,
    text: expect.stringMatching(/✗ the leader of app is cut from store[^]*no-split-brain failed/),
  });
});
