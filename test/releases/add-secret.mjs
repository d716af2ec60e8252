// `node test/releases/add-secret.mjs BASE`: three nodes of `startNode` from BASE, the folder of a built 0.12.0, are replaced one at a time
// by this checkout's, first with an open port and then with a closed one. A client writes all the time. No acknowledged write may be lost,
// and at the end a backup needs the secret. The nodes listen on all addresses of this machine, and are reached on loopback.
import assert from "node:assert/strict";
import { fork, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as later } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import { reservePort } from "../ports.mjs";

const IDS = ["n1", "n2", "n3"];
const SECRET = `made-up-${crypto.randomUUID()}`;
/** Writes that each mixture of nodes must acknowledge. */
const WRITES = 100;
const LIMIT_MS = 60_000;
const here = fileURLToPath(new URL("../../", import.meta.url));

if (process.send !== undefined) await serve(JSON.parse(process.argv[2]));
else if (process.argv.length === 3) for (const stated of [{ DURABILITY: "quorum" }, {}]) await roll(stated);
else {
  console.error("Usage: node test/releases/add-secret.mjs BASE");
  process.exit(2);
}

async function roll(stated) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-secret-"));
  const ports = await Promise.all(IDS.map(() => reservePort()));
  const start = (i, checkout, more) =>
    launch(checkout, {
      ...stated,
      ...more,
      LEADER_ELECTION: "raft",
      NODE_ID: IDS[i],
      RAFT_PEERS: IDS.map((id, peer) => `${id}=${peer === i ? "0.0.0.0" : "127.0.0.1"}:${ports[peer]}`),
      MOUNT_PATH: join(folder, IDS[i], "db"),
      DATA_PATH: join(folder, IDS[i], "data"),
    });
  const nodes = await Promise.all(IDS.map((_, i) => start(i, resolve(process.argv[2]), {})));
  const client = startClient(nodes);
  try {
    await client.waitForWrites();
    for (const more of [{ PEER_SECRET: SECRET, ALLOW_UNAUTHENTICATED_PEERS: true }, { PEER_SECRET: SECRET }])
      for (const i of IDS.keys()) {
        await nodes[i].end();
        nodes[i] = await start(i, here, more);
        await client.waitForWrites();
      }
    const acknowledged = await client.stop();
    const countLost = async () => {
      const copies = await Promise.all(nodes.map(async (node) => new Set((await node.ask({})).ids)));
      return acknowledged.filter((id) => copies.some((copy) => !copy.has(id))).length;
    };
    await until(async () => (await countLost()) === 0).catch(() => undefined);
    const { durability } = JSON.parse(readFileSync(join(folder, "n1/data/history"), "utf8"));
    console.log(`${durability}: ${acknowledged.length} writes were acknowledged, and ${await countLost()} are lost`);
    assert.equal(await countLost(), 0);
    assert.equal(durability, stated.DURABILITY ?? "async");
    assert.equal(backUp(join(folder, "stranger.db"), ports[0], {}), false);
    assert.equal(backUp(join(folder, "operator.db"), ports[0], { LITEFS_PEER_SECRET: SECRET }), true);
  } finally {
    await client.stop();
    await Promise.all(nodes.map((node) => node.end()));
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes one number after the other, through whichever node takes it. */
function startClient(nodes) {
  const acknowledged = [];
  let isStopped = false;
  const write = async () => {
    for (let id = 1, at = 0; !isStopped; id++) {
      if ((await nodes[at].ask({ write: id })).isDone) acknowledged.push(id);
      else at = await later(10, (at + 1) % nodes.length);
    }
  };
  const writing = write();
  return {
    waitForWrites() {
      const wanted = acknowledged.length + WRITES;
      return until(() => acknowledged.length >= wanted);
    },
    async stop() {
      isStopped = true;
      await writing;
      return acknowledged;
    },
  };
}

async function until(isDone) {
  for (const deadline = Date.now() + LIMIT_MS; !(await isDone()); await later(50))
    if (Date.now() > deadline) throw new Error(`Nothing happened for ${LIMIT_MS} ms.`);
}

/** @returns true if the command has written the file. */
function backUp(file, port, env) {
  const args = [join(here, "dist/cli/main.js"), "backup", file, "--from", `n1=127.0.0.1:${port}`];
  spawnSync(process.execPath, args, { env, stdio: "inherit" });
  return existsSync(file);
}

async function launch(checkout, settings) {
  const child = fork(fileURLToPath(import.meta.url), [JSON.stringify({ checkout, settings })]);
  const exited = once(child, "exit");
  let asked = Promise.resolve();
  let hasExited = false;
  let answer;
  child.on("message", (message) => answer(message));
  void exited.then(() => {
    hasExited = true;
    answer({});
  });
  const receive = () => (hasExited ? {} : new Promise((settle) => (answer = settle)));
  assert.equal((await receive()).isDone, true, `${settings.NODE_ID} of ${checkout} did not start.`);
  return {
    /** One question at a time. A node that has ended answers with nothing. */
    ask: (question) =>
      (asked = asked.then(() => {
        child.send(question, () => undefined);
        return receive();
      })),
    end() {
      child.kill("SIGTERM");
      return exited;
    },
  };
}

async function serve({ checkout, settings }) {
  const { startNode } = await import(pathToFileURL(join(checkout, "dist/live/index.js")).href);
  const node = await startNode(settings, { schema: "CREATE TABLE IF NOT EXISTS orders (id INTEGER)", log() {} });
  process.on("disconnect", () => process.exit());
  process.once("SIGTERM", () => node.close().then(() => process.exit()));
  process.on("message", async ({ write }) => {
    try {
      if (write === undefined) return process.send({ ids: node.read("SELECT id FROM orders").map(({ id }) => id) });
      await node.write("INSERT INTO orders VALUES (?)", [write]);
      process.send({ isDone: true });
    } catch {
      process.send({ isDone: false });
    }
  });
  process.send({ isDone: true });
}
