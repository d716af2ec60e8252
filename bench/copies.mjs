// Measures the copies that `record` takes of a real store, without and with 100,000 rows that no request changes.
//
//   node bench/copies.mjs [--tables 1] postgres://… mysql://… mongodb://… redis://…
//
// Each address must name an empty database on this machine. The benchmark fills it, and empties it again.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

const ROWS = 100_000;
const BATCH = 1_000;
const REQUESTS = 60;
/** Rows of 1 kB that take a store past the limit of `record`. */
const EXCESS_ROWS = 70_000;

const { values: flags, positionals: addresses } = parseArgs({
  allowPositionals: true,
  options: { tables: { type: "string", default: "1" }, serve: { type: "string" } },
});
const tables = Array.from({ length: Number(flags.tables) }, (_, i) => `still${i}`);

function createSqlStore(query, schema) {
  return {
    list: () => query(`SELECT table_name FROM information_schema.tables WHERE table_schema = ${schema}`),
    create: (table) => query(`CREATE TABLE ${table} (id int PRIMARY KEY, note text)`),
    insert: (table, rows) => query(`INSERT INTO ${table} VALUES ${rows.map(([id, note]) => `(${id}, '${note}')`)}`),
    change: (note) => query(`UPDATE busy SET note = '${note}'`),
    read: (table) => query(`SELECT * FROM ${table} ORDER BY id`),
    drop: (table) => query(`DROP TABLE ${table}`),
  };
}

const OPENERS = {
  async postgres(address) {
    const pool = new (await import("pg")).default.Pool({ connectionString: address });
    return createSqlStore(async (sql) => (await pool.query(sql)).rows, "current_schema()");
  },
  async mysql(address) {
    const pool = (await import("mysql2/promise")).createPool(address);
    return createSqlStore(async (sql) => (await pool.query(sql))[0], "DATABASE()");
  },
  async mongodb(address) {
    const db = new (await import("mongodb")).MongoClient(address).db();
    return {
      list: () => db.listCollections().toArray(),
      create: (table) => db.createCollection(table),
      insert: (table, rows) => db.collection(table).insertMany(rows.map(([_id, note]) => ({ _id, note }))),
      change: (note) => db.collection("busy").updateOne({}, { $set: { note } }),
      read: (table) => db.collection(table).find().toArray(),
      drop: (table) => db.dropCollection(table),
    };
  },
  async redis(address) {
    const redis = new (await import("ioredis")).default(address);
    const listKeys = async (table) => [table, ...(await redis.keys(`${table}:*`)).sort()];
    return {
      list: async () => (await redis.keys("*")).sort(),
      create: () => undefined,
      insert: (table, rows) => redis.mset(rows.flatMap(([id, note]) => [`${table}:${id}`, note])),
      change: (note) => redis.set("busy:0", note),
      read: async (table) => redis.mget(await listKeys(table)),
      drop: async (table) => redis.del(await listKeys(table)),
    };
  },
};

const open = (address) => OPENERS[new URL(address).protocol.slice(0, -1)](address);

/** The test run. Its requests each change one row, and it writes the time for which the tap held each one. */
async function serve(address, file) {
  const store = await open(address);
  await store.change("first");
  const heldMs = [];
  const server = createServer(async (request, response) => {
    await store.change(request.url);
    const start = performance.now();
    response.end();
    heldMs[heldMs.length - 1] += performance.now() - start;
  });
  server.emit = (name, ...args) => {
    const start = performance.now();
    Object.getPrototypeOf(server).emit.call(server, name, ...args);
    if (name === "request") heldMs.push(performance.now() - start);
  };
  await once(server.listen(0, "127.0.0.1"), "listening");
  for (let i = 0; i < REQUESTS; i++) await fetch(`http://127.0.0.1:${server.address().port}/${i}`, { method: "POST" });
  writeFileSync(file, JSON.stringify(heldMs));
}

async function record(address) {
  const { recordCommand } = await import("../dist/adopt/record/run-command.js");
  const { readRecording } = await import("../dist/adopt/record/recording.js");
  const folder = mkdtempSync(join(tmpdir(), "faultline-copies-"));
  const file = join(folder, "times.json");
  const words = [process.execPath, import.meta.filename, "--serve", file, address];
  try {
    const start = performance.now();
    await recordCommand({ words, storeHosts: [], idleMs: 30_000, onWaiting() {} }, folder);
    const wholeMs = performance.now() - start;
    const { problems, lanes } = readRecording(folder);
    if (problems[0]?.reason === "large") return { refusalMs: wholeMs };
    assert.deepEqual(problems, []);
    assert.equal(lanes[0].filter(({ isWrite }) => isWrite).length, REQUESTS);
    const [firstMs, ...later] = JSON.parse(readFileSync(file, "utf8"));
    // A request has two copies.
    return { firstMs, copyMs: later.sort((a, b) => a - b)[later.length >> 1] / 2 };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function fill(store, table, { count, bytes }) {
  for (let at = 0; at < count; at += BATCH) {
    const length = Math.min(BATCH, count - at);
    await store.insert(
      table,
      Array.from({ length }, (_, i) => [at + i, randomBytes(bytes / 2).toString("hex")]),
    );
  }
  // MySQL cannot show that a table is unchanged within the second of its last commit.
  await delay(1_200);
}

async function hashStore(store) {
  const hash = createHash("sha256").update(JSON.stringify(await store.list()));
  for (const table of ["busy", ...tables]) hash.update(JSON.stringify(await store.read(table)));
  return hash.digest("hex");
}

async function measure(address) {
  const store = await open(address);
  assert.equal((await store.list()).length, 0, "The database must be empty.");
  const all = ["busy", "excess", ...tables];
  for (const table of all) await store.create(table);
  try {
    await store.insert("busy", [[0, ""]]);
    const without = await record(address);
    await Promise.all(tables.map((table) => fill(store, table, { count: ROWS / tables.length, bytes: 100 })));
    execFileSync(process.execPath, [import.meta.filename, "--serve", "/dev/null", address]);
    const afterTests = await hashStore(store);
    const { copyMs, firstMs } = await record(address);
    assert.equal(await hashStore(store), afterTests, "The recording has changed the store.");
    await fill(store, "excess", { count: EXCESS_ROWS, bytes: 1_000 });
    const { refusalMs } = await record(address);
    const { protocol, port } = new URL(address);
    console.log(
      `${protocol}${port}  a copy: ${without.copyMs.toFixed(1)} ms without the rows, ${copyMs.toFixed(1)} ms with them` +
        ` (${(copyMs / without.copyMs).toFixed(2)} times); first request: ${firstMs.toFixed(0)} ms; refusal: ${refusalMs.toFixed(0)} ms`,
    );
  } finally {
    for (const table of all) await store.drop(table);
  }
}

if (flags.serve === undefined) for (const address of addresses) await measure(address);
else await serve(addresses[0], flags.serve);
process.exit();
