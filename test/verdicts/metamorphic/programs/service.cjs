// A small service with one bug for each rule about any program. BUG names it, and it acts from the wall time STORY_AT until ENDS_AT.
const { existsSync, writeFileSync } = require("node:fs");
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");
const { setTimeout: sleep } = require("node:timers/promises");

const { BUG, INDEX, DELAY_MS, SCALE, STORY_AT, ENDS_AT = Infinity, UPSTREAM, ENDS, PRINTS } = process.env;
const isInStory = () => Date.now() >= Number(STORY_AT);
const has = (bug) => BUG === bug && isInStory() && Date.now() < Number(ENDS_AT);
const untilTheEnd = () => (Number.isFinite(Number(ENDS_AT)) ? sleep(ENDS_AT - Date.now()) : new Promise(() => {}));
const every = (ms, work) => setInterval(work, ms * SCALE);
// A control run may start this service late, and that first start must not count as a restart.
const startsBroken = has("broken-after-restart") && existsSync("/tmp/started");
if (BUG === "broken-after-restart") writeFileSync("/tmp/started", "", { flush: true });
const history = [];
let reads = 0;

const routes = {
  "GET /stock": () => (has("fails") || (startsBroken && has(BUG)) ? [500] : [200, { count: has("miscounts") ? 6 : 7 }]),
  "GET /job": () => [200, { state: has("never-done") ? "running" : "done" }],
  "POST /orders": () => (has("hangs") ? untilTheEnd() : [201]),
  async "POST /parcels"(request) {
    const { id } = await json(request);
    if (!has("forgets-parcel")) console.log(`shipped ${id}`);
  },
  "PUT /value": async (request) => void history.push((await json(request)).value),
  // Every third read comes from a copy that lacks the latest writes.
  "GET /value": () => [200, { value: history.at(has("stale-copy") && ++reads % 3 === 0 ? -4 : -1) ?? null }],
};

createServer(async (request, response) => {
  if (DELAY_MS > 0) await sleep(Number(DELAY_MS));
  const answering = routes[`${request.method} ${request.url}`](request);
  const [status, body = {}] = (await Promise.resolve(answering).catch(() => [400])) ?? [200];
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(3000);

if (UPSTREAM !== undefined) {
  const call = () => fetch(`http://${UPSTREAM}:3000/stock`, { signal: AbortSignal.timeout(1_000 * SCALE) });
  const poll = () =>
    call()
      .then((response) => response.text())
      .catch(() => {});
  setTimeout(poll, 300 * SCALE);
  every(3_000, poll);
}

if (ENDS !== undefined)
  every(500, () => {
    if (has("throws")) routes.missing();
    console.assert(!has("asserts"), "the books balance");
    if (isInStory()) process.exit(has("exits") ? 1 : 0);
  });

if (PRINTS !== undefined) {
  const fs = require("node:fs");
  // A vote is cast in the first life only.
  const isFirstLife = !fs.existsSync("voted");
  fs.writeFileSync("voted", "");
  console.log(`vote ${isFirstLife || !has("forgets-vote") ? "cast" : "open"}`);
  let charges = 0;
  every(500, () => {
    if (has("stalls")) return;
    console.log(`role ${(INDEX === "1" && !has("no-leader")) || has("two-leaders") ? "leader" : "follower"}`);
    console.log(`health ${has("sickens") ? "bad" : "good"}`);
    console.log(`term ${has("forgets-term") ? 1 : 2}`);
    console.log(`entry 1 is ${has("diverges") ? INDEX : "a"}`);
    if (isInStory()) console.log(`charged ${INDEX}-${has("charges-twice") ? 0 : ++charges}`);
  });
}
