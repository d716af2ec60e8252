// One of three replicas of a key-value store. Any replica serves a request, by asking a majority twice (Attiya, Bar-Noy and Dolev, 1995).
import express from "express";

const { ID, PEERS } = process.env;
const peers = PEERS.split(",").filter((peer) => peer !== ID);
const MAJORITY = Math.floor((peers.length + 1) / 2) + 1;
const PEER_TIMEOUT_MS = 300;
const UNWRITTEN = { version: 0, writer: "", value: null };

const entries = new Map();
let lastVersion = 0;

function isNewer(entry, other) {
  return entry.version > other.version || (entry.version === other.version && entry.writer > other.writer);
}

function read(key) {
  return entries.get(key) ?? UNWRITTEN;
}

function store(key, entry) {
  if (isNewer(entry, read(key))) entries.set(key, entry);
  return read(key);
}

async function askPeer(peer, key, entry) {
  const response = await fetch(`http://${peer}:3000/replica/${key}`, {
    signal: AbortSignal.timeout(PEER_TIMEOUT_MS),
    ...(entry && { method: "PUT", headers: { "content-type": "application/json" }, body: JSON.stringify(entry) }),
  });
  if (!response.ok) throw new Error(`${peer} answered ${response.status}.`);
  return response.json();
}

/** The newest entry of a majority. With `entry`, each replica stores that one first. */
function askMajority(key, entry) {
  const answers = [entry === undefined ? read(key) : store(key, entry)];
  let failures = 0;
  return new Promise((resolve, reject) => {
    const onAnswer = (answer) => {
      if (answers.push(answer) === MAJORITY) resolve(answers.reduce((a, b) => (isNewer(b, a) ? b : a)));
    };
    const onFailure = (error) => {
      if (++failures > peers.length + 1 - MAJORITY) reject(error);
    };
    for (const peer of peers) askPeer(peer, key, entry).then(onAnswer, onFailure);
  });
}

const app = express();
app.use(express.json());
app.get("/health", (_request, response) => response.json({ id: ID }));
app.get("/replica/:key", (request, response) => response.json(read(request.params.key)));
app.put("/replica/:key", (request, response) => response.json(store(request.params.key, request.body)));

app.get("/values/:key", async (request, response) => {
  const newest = await askMajority(request.params.key);
  await askMajority(request.params.key, newest);
  response.json({ value: newest.value });
});

app.put("/values/:key", async (request, response) => {
  const newest = await askMajority(request.params.key);
  lastVersion = Math.max(lastVersion, newest.version) + 1;
  await askMajority(request.params.key, { version: lastVersion, writer: ID, value: request.body.value });
  response.json({ value: request.body.value });
});

app.use((error, request, response, _next) => {
  console.error(`${request.method} ${request.path} reached no majority: ${error.message}`);
  response.status(503).json({ error: "no majority" });
});

app.listen(3000, () => console.log("listening on port 3000"));
