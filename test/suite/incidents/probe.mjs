// Prints what a client library sees of a server that has failed over, loads its data, or refuses connections.
import { setTimeout as sleep } from "node:timers/promises";

const { CLIENT, URL: url, NEW_URL: newUrl = url, WAIT_MS = "0" } = process.env;

const SQL = [
  "SELECT v FROM t",
  "INSERT INTO t VALUES (2, 2)",
  "UPDATE t SET v = 3",
  "DELETE FROM t WHERE id = 7",
  "CREATE TABLE u (n int)",
  "BEGIN",
  "SELECT v FROM t",
  "UPDATE t SET v = 4",
  "ROLLBACK",
];
const OF_POSTGRES = ["SELECT v FROM t FOR UPDATE", "SELECT pg_is_in_recovery()", "SHOW transaction_read_only"];
const REFUSED_IN_RECOVERY = [
  "LISTEN jobs",
  "UNLISTEN jobs",
  "SELECT 1; notify jobs, 'a;b'",
  "SELECT pg_catalog.pg_notify('jobs', '')",
  "SELECT pg_notify('jobs', '') FROM t WHERE id = 7",
  "SELECT txid_current() > 0",
  "SELECT pg_current_xact_id()",
  "SELECT 'LISTEN a; pg_notify(a, b)' AS listen",
  "BEGIN",
  "NOTIFY jobs",
  "SELECT 1",
  "ROLLBACK",
];
const WRITES_AGAIN = ["DISCARD ALL", "UPDATE t SET v = 5", "SELECT v FROM t"];
const REDIS = ["PING", "GET k", "SET k 2", "INCR n", "BLPOP q 1", "SELECT 0", "ECHO a"].map((line) => line.split(" "));
const SCRIPT = ["EVAL", "return redis.call('GET', 'k')", "0"];

async function print(label, work) {
  const describe = (error) =>
    `${error.code ?? error.name} ${error.errno ?? ""} ${error.sqlState ?? ""} ${error.message}`;
  const seen = await work().then(JSON.stringify, describe);
  console.log(`${label}: ${seen.replace(/[\d.]+:\d{4,5}/, "ADDRESS")}`);
}

async function probeRedis(send) {
  await sleep(Number(WAIT_MS));
  for (const words of [...REDIS, SCRIPT]) await print(words.join(" "), () => send(words));
  await print("INFO", async () => (await send(["INFO"])).match(/^(?:role|loading):\w+/gm));
}

const CLIENTS = {
  async ioredis() {
    const { Redis } = await import("ioredis");
    const redis = new Redis(url, { enableReadyCheck: false });
    await probeRedis((words) => redis.call(...words));
    redis.disconnect();
  },
  async "node-redis"() {
    const client = await (await import("redis")).createClient({ url }).connect();
    await probeRedis((words) => client.sendCommand(words));
    client.destroy();
  },
  async pg() {
    const client = new (await import("pg")).default.Client(url);
    await client.connect();
    await sleep(Number(WAIT_MS));
    for (const sql of [...SQL, ...OF_POSTGRES, ...REFUSED_IN_RECOVERY, ...WRITES_AGAIN])
      await print(sql, async () => (await client.query(sql)).rows);
    await print("with a parameter", () => client.query("UPDATE t SET v = $1", [6]));
    await print("notify with parameters", () => client.query("SELECT pg_notify($1, $2)", ["jobs", "a"]));
    await client.end();
  },
  /** Three connections are from before the failover, and one from after it. */
  async "advisory locks"() {
    const { Client } = (await import("pg")).default;
    const connect = async (to) => {
      const client = new Client(to);
      await client.connect();
      return client;
    };
    const clients = { holder: await connect(url), waiter: await connect(url), other: await connect(url) };
    const ask = (who, query) =>
      print(`${who} ${query.name ?? query}`, async () => (await clients[who].query(query)).rows);
    const prepared = { name: "prepared", text: "SELECT pg_try_advisory_lock($1)", values: [5] };
    const keys = ["1", "-2, -3", "hashtext('job')", "-9000000000"];
    for (const key of [...keys, "1"]) await ask("holder", `SELECT pg_advisory_lock(${key})`);
    await ask("holder", "SELECT pg_advisory_lock_shared(4)");
    await ask("other", { ...prepared, values: [1] });
    let isWaiting = true;
    const waited = clients.waiter.query("SELECT pg_advisory_lock(1)").then(() => (isWaiting = false));
    await sleep(Number(WAIT_MS));

    clients.fresh = await connect(newUrl);
    for (const who of ["other", "fresh"]) {
      for (const key of [...keys, "4"]) await ask(who, `SELECT pg_try_advisory_lock(${key})`);
      await ask(who, "SELECT pg_try_advisory_xact_lock_shared(4)");
      await ask(who, prepared);
    }
    for (const time of ["first", "second"]) {
      console.log(`before the ${time} unlock, the waiter waits: ${isWaiting}`);
      await ask("holder", "SELECT pg_advisory_unlock(1)");
    }
    await waited;
    await ask("other", "SELECT pg_try_advisory_lock(1)");
    await ask("waiter", "SELECT pg_advisory_unlock(1)");
    await Promise.all(Object.values(clients).map((client) => client.end()));
  },
  /** Each side of the failover has a subscriber and a publisher. */
  async channels() {
    const { Redis } = await import("ioredis");
    const connect = async (to) => {
      const side = { subscriber: new Redis(to), publisher: new Redis(to), messages: [] };
      side.hasLast = new Promise((resolve) =>
        side.subscriber.on("message", (_, text) => side.messages.push(text) && text === "last" && resolve()),
      );
      await Promise.all([side.subscriber.subscribe("news"), side.publisher.ping()]);
      return side;
    };
    const old = await connect(url);
    await sleep(Number(WAIT_MS));
    const fresh = await connect(newUrl);
    await fresh.subscriber.subscribe("other");
    for (const [name, { publisher }] of Object.entries({ old, fresh })) {
      await print(`${name} publishes`, () => publisher.publish("news", name));
      await print(`${name} counts`, () => publisher.pubsub("NUMSUB", "news", "other"));
    }
    await fresh.publisher.publish("news", "last");
    for (const [name, { subscriber, publisher, messages, hasLast }] of Object.entries({ old, fresh })) {
      await hasLast;
      console.log(`${name} got ${messages.join()}`);
      subscriber.disconnect();
      publisher.disconnect();
    }
  },
  async "postgres.js"() {
    const sql = (await import("postgres")).default(url, { max: 1 });
    await sql`SELECT 1`;
    await sleep(Number(WAIT_MS));
    const pipeline = [
      sql`SELECT v FROM t WHERE id = ${1}`,
      sql`UPDATE t SET v = ${7}`,
      sql`SELECT pg_is_in_recovery()`,
    ];
    // The order in which the promises settle depends on how the answers are split into packets.
    await Promise.allSettled(pipeline);
    for (const [i, query] of pipeline.entries()) await print(`pipeline ${i}`, async () => [...(await query)]);
    await sql.end();
  },
  async mysql2() {
    const { createConnection } = await import("mysql2/promise");
    const connection = await createConnection({ uri: url, allowPublicKeyRetrieval: true });
    await sleep(Number(WAIT_MS));
    const read = async (sql) => await connection.query(sql).then(([rows]) => (Array.isArray(rows) ? rows : "ok"));
    for (const sql of [...SQL, "SELECT @@read_only"]) await print(sql, () => read(sql));
    await print("prepared", () => connection.execute("UPDATE t SET v = ?", [6]));
    await print("after a reset", () => connection.reset().then(() => read("UPDATE t SET v = 7")));
    await print("at the end", () => read("SELECT v FROM t"));
    await connection.end();
  },
  async refused() {
    await sleep(Number(WAIT_MS));
    const { host } = new URL(url);
    const { Redis } = await import("ioredis");
    const redis = new Redis(`redis://${host}`, { maxRetriesPerRequest: 2 });
    await print("ioredis error", () => new Promise((_, reject) => redis.on("error", reject)));
    await print("ioredis", () => redis.get("k"));
    redis.disconnect();
    await print("pg", async () => new (await import("pg")).default.Client(`postgres://app@${host}`).connect());
    await print("mysql2", async () => (await import("mysql2/promise")).createConnection(`mysql://app@${host}`));
    await print("fetch", () => fetch(`http://${host}`).catch(({ cause }) => Promise.reject(cause)));
  },
};

await CLIENTS[CLIENT]();
