// Runs the cases named in CASES against PGHOST, and prints each result as JSON. The same file runs in the simulator and outside.
import { execFileSync } from "node:child_process";
import { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const { CASES, PGPORT, IS_REAL } = process.env;
/** 30 MB, which is more than the buffers of both sockets hold. */
const BIG = "SELECT repeat('x', 100000) FROM files";
const PROBES = "SET tcp_keepalives_idle = 1; SET tcp_keepalives_interval = 1; SET tcp_keepalives_count = 2";

async function open(options = {}) {
  const client = new pg.Client({ database: "postgres", ...options });
  client.errors = [];
  client.on("error", ({ code }) => client.errors.push(code));
  await client.connect();
  return client;
}

const admin = await open();
const row = async (client, sql) => Object.values([await client.query(sql)].flat().at(-1).rows[0] ?? {}).join();
const outcome = (query) =>
  query.then(
    ({ rowCount }) => rowCount ?? "done",
    ({ code }) => code ?? "lost",
  );
const activity = ({ processID }) =>
  row(admin, `SELECT state, wait_event FROM pg_stat_activity WHERE pid = ${processID}`);

/** @returns the state of a backend as soon as it matches, or after 20 s. */
async function awaitActivity(client, pattern) {
  for (let i = 0; i < 400 && !pattern.test(await activity(client)); i++) await sleep(50);
  return activity(client);
}

/** Waits until a backend cannot send, even after the buffers have grown. */
async function awaitStall(client) {
  await awaitActivity(client, /ClientWrite/);
  await sleep(500);
  return awaitActivity(client, /ClientWrite/);
}

/** Sends a statement without reading its result, and looks at the server meanwhile. */
async function stall(sql, meanwhile, options) {
  const client = await open(options);
  client.connection.stream.pause();
  const result = outcome(client.query(sql));
  const seen = [await awaitStall(client), await meanwhile(client)];
  client.connection.stream.resume();
  return [...seen, await result];
}

async function alterTable() {
  return outcome((await open({ lock_timeout: 200 })).query("ALTER TABLE files ALTER n SET DEFAULT 0"));
}

/** Seconds from an act until the backend has given up its lock, or "kept". */
async function timeLock(client, act) {
  const waiter = await open({ lock_timeout: 7_000 });
  await client.query("SELECT pg_advisory_lock(pg_backend_pid())");
  await act();
  const start = Date.now();
  const result = await outcome(waiter.query(`SELECT pg_advisory_lock(${client.processID})`));
  return result === 1 ? (Date.now() - start) / 1000 : "kept";
}

/** As {@link timeLock}, for a client whose machine falls silent. In the simulator, a fault holds back all that it sends. */
async function vanish(name, { sql = "", last, ...options }) {
  const address = `10.9.0.${1 + names.indexOf(name)}`;
  const setAddress = (verb) => execFileSync("ip", ["address", verb, `${address}/32`, "dev", "lo"]);
  if (IS_REAL) {
    const stream = (options.stream = new Socket());
    stream.connect = (port, host) => Socket.prototype.connect.call(stream, { port, host, localAddress: address });
    setAddress("add");
  }
  const client = await open(options);
  await client.query(sql);
  return timeLock(client, async () => {
    if (last) client.connection.query(last);
    // Time for the delayed acknowledgement.
    await sleep(300);
    if (IS_REAL) setAddress("delete");
    else client.connection.query(`CUT ${name}`);
  });
}

const show = (client) =>
  row(client, "SELECT string_agg(current_setting(name), ',' ORDER BY name) FROM pg_settings WHERE name LIKE 'tcp\\_%'");

const cases = {
  addresses: () =>
    row(
      admin,
      `SELECT inet_server_port() = ${PGPORT} a, current_setting('port') = '${PGPORT}' b, family(inet_server_addr()) c,
      inet_client_port() = ${admin.connection.stream.localPort} d, host(inet_server_addr()) = '${admin.connection.stream.remoteAddress}' e`,
    ),
  async settings() {
    const client = await open();
    const seen = [await show(client)];
    for (const sql of [`${PROBES}; SET tcp_user_timeout = '9s'`, "SET tcp_keepalives_count = 500", "RESET ALL"])
      seen.push(await client.query(sql).then(() => show(client)));
    return seen;
  },
  slowReader: () => stall(BIG, alterTable),
  slowCopy: () => stall(`COPY (${BIG}) TO STDOUT`, alterTable),
  slowReaderTimeout: () => stall(BIG, () => sleep(2_100).then(alterTable), { statement_timeout: 2_000 }),
  slowReaderTimeoutInLargeRow: () =>
    stall("SELECT repeat('x', 15000000) FROM files", () => sleep(2_100).then(alterTable), { statement_timeout: 2_000 }),
  slowReaderIsNotIdle: () => stall(`BEGIN; ${BIG}; COMMIT`, activity, { idle_in_transaction_session_timeout: 100 }),
  slowReaderTerminated: () =>
    stall(BIG, (client) =>
      row(admin, `SELECT pg_terminate_backend(${client.processID})`).then(() => awaitActivity(client, /^$/)),
    ),
  slowReaderLeaves: () => stall(BIG, (client) => client.connection.stream.destroy() && awaitActivity(client, /^$/)),
  async slowListener() {
    const client = await open();
    await client.query("LISTEN news");
    client.connection.stream.pause();
    await admin.query("SELECT count(pg_notify('news', n || repeat('x', 7000))) FROM generate_series(1, 3000) n");
    const seen = await awaitStall(client);
    let count = 0;
    await new Promise((resolve) =>
      client.on("notification", () => ++count === 3000 && resolve()).connection.stream.resume(),
    );
    return [seen, count];
  },
  async slowWriter() {
    const client = await open({ statement_timeout: 3_000 });
    const copy = { submit: (connection) => connection.query("COPY files FROM STDIN"), handleReadyForQuery() {} };
    const failed = new Promise((resolve) => (copy.handleError = ({ code }) => resolve(code)));
    await new Promise((resolve) => client.query(Object.assign(copy, { handleCopyInResponse: resolve })));
    const seen = [
      await awaitActivity(client, /ClientRead/),
      await alterTable(),
      await sleep(3_100).then(() => activity(client)),
    ];
    client.connection.sendCopyFromChunk(Buffer.from("1\n"));
    client.connection.endCopyFrom();
    return [...seen, await failed];
  },

  // Cases that end in a time.
  async zeroWindow() {
    const client = await open({ options: "-c tcp_user_timeout=2000" });
    return timeLock(client, () => client.connection.stream.pause() && client.connection.query(BIG));
  },
  async liveClient() {
    const client = await open();
    return timeLock(client, () => client.query(`${PROBES}; SET tcp_user_timeout = 1000`));
  },
  async leavesDuringNotices() {
    const client = await open();
    return timeLock(client, async () => {
      void outcome(client.query("DO $$ BEGIN LOOP RAISE NOTICE 'step'; PERFORM pg_sleep(0.2); END LOOP; END $$"));
      await sleep(300);
      client.connection.stream.destroy();
    });
  },
  async leavesBehindUnreadBytes() {
    const client = await open({ options: "-c client_connection_check_interval=100" });
    return timeLock(client, async () => {
      for (const sql of ["SELECT pg_sleep(60)", "SELECT 1", "SELECT 2"]) await sleep(100, client.connection.query(sql));
      client.connection.stream.destroy();
    });
  },
  cutWithDefaults: (name) => vanish(name, {}),
  cutWithSet: (name) => vanish(name, { sql: PROBES }),
  cutWithOptions: (name) =>
    vanish(name, { options: "-c tcp_keepalives_idle=3 -c tcp_keepalives_interval=1 -c tcp_keepalives_count=2" }),
  async cutWithRole(name) {
    await admin.query(`CREATE ROLE probed LOGIN; ${PROBES.replaceAll("SET", "ALTER ROLE probed SET")}`);
    return vanish(name, { user: "probed" });
  },
  cutAfterReset: (name) => vanish(name, { sql: `${PROBES}; RESET ALL` }),
  cutWithUserTimeout: (name) => vanish(name, { sql: `${PROBES}; SET tcp_user_timeout = 5000` }),
  cutWithOnlyUserTimeout: (name) => vanish(name, { sql: "SET tcp_user_timeout = 1000" }),
  cutBeforeAnswer: (name) => vanish(name, { sql: "SET tcp_user_timeout = 2000", last: "SELECT pg_sleep(1)" }),
  cutBeforeAnswerWithProbes: (name) => vanish(name, { sql: PROBES, last: "SELECT pg_sleep(1)" }),
  cutInStatement: (name) => vanish(name, { sql: PROBES, last: "SELECT pg_sleep(60)" }),
  cutInCheckedStatement: (name) =>
    vanish(name, { sql: `${PROBES}; SET client_connection_check_interval = 100`, last: "SELECT pg_sleep(60)" }),
  cutInTransaction: (name) => vanish(name, { sql: "SET idle_in_transaction_session_timeout = 2000; BEGIN" }),
};

const names = CASES.split(",");
await admin.query("CREATE TABLE IF NOT EXISTS files AS SELECT generate_series(1, 300) n");
const play = async (name) => console.log(JSON.stringify([name, await cases[name](name)]));
if (process.env.AT_ONCE) await Promise.all(names.map(play));
else for (const name of names) await play(name);
process.exit(0);
