// Three stores with one API, each with a mistake that a partition shows. DESIGN chooses the store, and BUG=yes its mistake.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { json } from "node:stream/consumers";

const { ID, PEERS = "", DESIGN, BUG } = process.env;
const peers = PEERS.split(",");
const hasBug = BUG === "yes";

/** A set of notes in a file. */
function openNotes() {
  const lines = existsSync("notes") ? readFileSync("notes", "utf8").split("\n") : [];
  const notes = new Set(lines.flatMap((line) => /^<(.*)>$/.exec(line)?.[1] ?? []));
  const file = openSync("notes", "a");
  fsyncSync(file);
  fsyncSync(openSync(".", "r"));
  return {
    list: () => [...notes].sort(),
    add(added) {
      const fresh = added.filter((note) => !notes.has(note));
      if (fresh.length === 0) return;
      appendFileSync(file, fresh.map((note) => `\n<${note}>`).join(""));
      fsyncSync(file);
      for (const note of fresh) notes.add(note);
    },
  };
}

async function call(node, path, body) {
  const init = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
  const answer = await fetch(`http://${node}${path}`, { ...init, signal: AbortSignal.timeout(500) });
  if (!answer.ok) throw new Error(`${node} answered ${answer.status}`);
  return answer.json();
}

function createShards() {
  const notes = openNotes();
  const members = [ID, ...peers].sort();
  return async (key, note) => {
    const owner = members[Number(key.slice(1)) % members.length];
    // The mistake: a write that does not reach its owner is acknowledged all the same.
    if (owner !== ID) return call(owner, `/notes/${key}`, note && { note }).catch((error) => forgive(error, note));
    if (note !== undefined) notes.add([`${key} ${note}`]);
    return note === undefined ? notes.list().filter((own) => own.startsWith(`${key} `)) : {};
  };
}

function createEquals() {
  const notes = openNotes();
  const send = (all) => peers.forEach((peer) => call(peer, "/sync/all", { note: all }).catch(() => {}));
  // The mistake: each note is sent only once.
  if (!hasBug) setInterval(() => send(notes.list()), 2_000);
  return (key, note) => {
    if (note === undefined) return notes.list().filter((own) => own.startsWith(`${key} `));
    notes.add(key === "all" ? note : [`${key} ${note}`]);
    if (key !== "all") send([`${key} ${note}`]);
    return {};
  };
}

function createRedisService() {
  const ask = (command) =>
    new Promise((resolve, reject) => {
      const socket = connect({ host: "redis", port: 6379, signal: AbortSignal.timeout(500) }).on("error", reject);
      socket.on("close", () => reject(new Error("closed"))).write(command);
      socket.on("data", (reply) => {
        (String(reply).startsWith("-") ? reject : resolve)(String(reply));
        socket.end();
      });
    });
  const encode = (...words) => `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
  return async (key, note) => {
    if (note === undefined) return ((await ask(encode("SMEMBERS", key))).match(/note \d+/g) ?? []).sort();
    // The mistake: a write that does not reach Redis is acknowledged all the same.
    await ask(encode("SADD", key, note)).catch((error) => forgive(error, note));
    return {};
  };
}

function forgive(error, note) {
  if (hasBug && note !== undefined) return {};
  throw error;
}

const serve = { shards: createShards, equals: createEquals, redis: createRedisService }[DESIGN]();
createServer(async (request, response) => {
  try {
    const { note } = request.method === "GET" ? {} : await json(request);
    const answer = await serve(request.url.split("/")[2], note);
    response.setHeader("content-type", "application/json").end(JSON.stringify(answer));
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);
