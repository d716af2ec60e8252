// A store with a log, which also polls a price. BUGS switches its planted bugs on, for known-pairs.mjs.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { always } from "faultline/components/assertions";

const bugs = process.env.BUGS.split(",");
const START_MS = 10;
const POLL_MS = 1_000;

process.on("uncaughtException", (error) => {
  console.error(error);
  process.exit(1);
});

const isRestart = existsSync("started");
writeFileSync("started", "", { flush: true });
const has = (bug) => isRestart && bugs.includes(bug);

const entries = new Map();
for (const line of existsSync("log") && !has("no-replay") ? readFileSync("log", "utf8").split("\n") : []) {
  try {
    entries.set(...JSON.parse(line));
  } catch {
    // An empty or torn line.
  }
}

const replayed = entries.size;
always((has("statistics") ? -1 : replayed) === entries.size, "the statistics survive a restart");
always(replayed + Number(has("money")) === entries.size, `no money appears among ${replayed} entries`);
try {
  assert.equal(replayed + Number(has("caught-assert")), entries.size);
} catch {
  // As a framework would.
}
try {
  assert.equal(entries.size + Number(has("other-assert")), replayed);
} catch {
  // The same.
}

let cachedPrice = { cents: 0 };
let failures = 0;
async function poll() {
  try {
    cachedPrice = await (await fetch("http://prices/tea", { signal: AbortSignal.timeout(500) })).json();
  } catch (error) {
    if (bugs.includes("no-retry")) throw error;
    if (bugs.includes("type-error") && ++failures === 3) cachedPrice = cachedPrice.fallback.price;
  }
  setTimeout(poll, POLL_MS);
}
if (!has("stuck-poll")) setTimeout(poll, START_MS);
if (has("other-throw") && !existsSync("compacted"))
  setTimeout(() => {
    writeFileSync("compacted", "", { flush: true });
    throw new Error("the compaction found no log");
  }, 2_000);

const served = { GET: 0, PUT: 0 };
const server = createServer(async (request, response) => {
  const key = request.url.split("/")[2];
  if (request.method === "PUT") {
    const body = await json(request).catch(() => undefined);
    if (body === undefined) return void response.writeHead(500).end();
    appendFileSync("log", `\n${JSON.stringify([key, body.value])}\n`, { flush: !bugs.includes("no-sync") });
    entries.set(key, body.value);
  }
  const isWrong = has(request.method === "GET" ? "wrong-status" : "other-status") && served[request.method]++ < 3;
  response.writeHead(isWrong ? 203 : 200, { "content-type": "application/json" });
  response.end(JSON.stringify({ value: entries.get(key) }));
});
setTimeout(() => server.listen(80), START_MS);
