// `record` and `explore` without `init`, on test runs against real stores that ask for a password, over TLS.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  chmodSync,
  chownSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { connect, createServer, type AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { findPostgres } from "../../../src/packs/stores/postgres/host/programs.ts";
import { startServer } from "../../differential/postgres-server.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { reservePort } from "../../ports.mjs";
import { findServer, hasServer } from "../../hosts/threaded/installed.ts";
import { writeFiles, type Files } from "../init/run-init.ts";

const root = testFolder().path;
/** A key with its certificate, for servers and clients alike. */
const PEM = join(root, "tls.pem");
const READ_PEM = `import { readFileSync } from "node:fs";\nconst pem = readFileSync("tls.pem");`;
let postgres: Awaited<ReturnType<typeof startServer>>;
beforeAll(async () => {
  const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1";
  execFileSync("openssl", [...request.split(" "), "-keyout", PEM, "-out", PEM], { stdio: "ignore" });
  // PostgreSQL runs under an account of its own, which must own the key.
  const { user } = findPostgres();
  chmodSync(root, 0o755);
  chmodSync(PEM, 0o600);
  if (user !== undefined) chownSync(PEM, user.uid, user.gid);
  postgres = await startServer({ ssl: "on", ssl_cert_file: PEM, ssl_key_file: PEM }, false);
});
afterAll(() => postgres.stop());

function createProject(name: string, files: Files): string {
  const manifest = JSON.stringify({ type: "module", scripts: { start: "node server.js" } });
  const folder = writeFiles(join(root, name), {
    "package.json": manifest,
    "tls.pem": readFileSync(PEM, "utf8"),
    ...files,
  });
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  return folder;
}

async function faultline(folder: string, line: string, env: Record<string, string> = {}) {
  const options = { cwd: folder, env: { ...process.env, NO_COLOR: "1", ...env } };
  const child = spawn(process.execPath, [resolve("dist/cli/start.js"), ...line.split(" ")], options);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  const [code] = (await once(child, "close")) as [number];
  return { code, output };
}

/** Starts a server for one test, and waits until it listens. */
async function startStore(program: string, args: readonly string[], port: number): Promise<void> {
  const child = spawn(program, args, { stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  for (;;) {
    const socket = connect(port, "127.0.0.1");
    const isListening = await once(socket, "connect").then(Boolean, () => false);
    socket.destroy();
    if (isListening) return;
    expect(child.exitCode).toBeNull();
    await delay(100);
  }
}

const SCHEMA = String.raw`
  DROP SCHEMA IF EXISTS shop CASCADE; CREATE SCHEMA shop; CREATE TYPE shop.state AS ENUM ('new', 'sold');
  CREATE TABLE shop.items (note text, id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, stock int CHECK (stock >= 0),
    state shop.state DEFAULT 'new', data bytea, twice int GENERATED ALWAYS AS (stock * 2) STORED);
  CREATE TABLE shop.notes (id serial PRIMARY KEY, item int REFERENCES shop.items, at date DEFAULT now()) ;
  CREATE TABLE shop.events (id int PRIMARY KEY) PARTITION BY RANGE (id);
  CREATE TABLE shop.early PARTITION OF shop.events FOR VALUES FROM (0) TO (100); CREATE INDEX ON shop.events (id DESC);
  CREATE POLICY mine ON shop.notes USING (true);
  CREATE VIEW shop.shelf AS SELECT * FROM shop.items;
  CREATE FUNCTION shop.sell() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.state = ''sold''; RETURN NEW; END';
  CREATE TRIGGER sell BEFORE UPDATE ON shop.items FOR EACH ROW EXECUTE FUNCTION shop.sell()`;

it(
  "takes schema, rows and time from the tests, finds their race once, and loses no recording",
  { timeout: 300_000 },
  async () => {
    const folder = createProject("postgres", {
      "app.js": String.raw`import { Hono } from "hono";
import pg from "pg";
export const db = new pg.Pool({ user: "postgres", host: "127.0.0.1", ssl: { rejectUnauthorized: false } });
export const app = new Hono();
export const NOTE = "tab\t \\N é\n";
app.post("/items/:id/buy", async (c) => {
  if (Date.now() > Number(c.req.query("until"))) return c.text("late", 410);
  const [item] = (await db.query("SELECT * FROM shop.shelf WHERE id = $1", [c.req.param("id")])).rows;
  if (item?.note !== NOTE || item.data[1] !== 255) return c.text("none", 404);
  const { rows } = await db.query("UPDATE shop.items SET stock = $1 WHERE id = $2 RETURNING state", [item.stock - 1, item.id]);
  return c.text("ok", rows[0].state === "sold" ? 200 : 500);
});
app.post("/items/:id/clear", async (c) => c.text("", (await db.query("UPDATE shop.items SET stock = 1 WHERE id = $1", [c.req.param("id")])).rowCount ? 200 : 404));
app.get("/rate", (c) => fetch("http://rates.example.test/today").then(() => c.text("ok"), () => c.text("sorry", 502)));`,
      "server.js":
        'import { serve } from "@hono/node-server";\nimport { app } from "./app.js";\nserve({ fetch: app.fetch, port: 4100, hostname: "127.0.0.1" });',
      "test.js": String.raw`import { app, db, NOTE } from "./app.js";
await db.query(${JSON.stringify(SCHEMA)});
const insert = async () => (await db.query("INSERT INTO shop.items (note, stock, data) VALUES ($1, 5, $2) RETURNING id", [NOTE, Buffer.from([0, 255])])).rows[0].id;
await app.request("/items/" + (await insert()) + "/buy?until=" + (Date.now() + 3_600_000), { method: "POST" });
if (process.env.BREAK) process.exit(1);
await db.query("DELETE FROM shop.items");
await app.request("/items/" + (await insert()) + "/clear", { method: "POST" });
globalThis.fetch = async () => new Response("1");
await app.request("/rate");
await db.end();`,
    });
    const env = { PGPORT: `${postgres.port}`, UNREAD_TOKEN: "0f-the-shell" };
    const recorded = await faultline(folder, "record -- node test.js", env);
    expect(recorded.output).toMatch(/GET \/rate is left out.*502.*\n.*unknown host rates\.example\.test.*http-stub/);
    expect(recorded.output).toContain("✓ 2 of 3 distinct requests replay in the simulator, with 2 of 2 writing routes");
    expect(recorded.output).toContain("are not copied: policy mine on table shop.notes.");
    expect(recorded.code).toBe(0);
    expect(statSync(join(folder, ".faultline")).mode & 0o777).toBe(0o700);
    expect(readFileSync(join(folder, ".faultline/.gitignore"), "utf8")).toBe("*\n");
    const copies = join(folder, ".faultline/recording/copies");
    expect(
      readdirSync(copies).filter((name) => readFileSync(join(copies, name), "utf8").includes("0f-the-shell")),
    ).toEqual([]);

    const { code, output } = await faultline(folder, "explore --runs 0 --workers 1 --no-report");
    expect(output).toMatch(/Finding 1: .*POST \/items\/\d\/buy[^]*app\.js:10/);
    expect(output).toContain("2 of 2 writing routes paired");
    expect(code).toBe(1);

    const flow = join(folder, ".faultline/recording/flows/flow-1.yaml");
    const text = readFileSync(flow, "utf8");
    expect((await faultline(folder, "record -- node test.js", { ...env, BREAK: "1" })).output).toContain(
      "stays, because the command did not pass",
    );
    appendFileSync(flow, "# Mine.\n");
    expect((await faultline(folder, "record --replay", env)).output).toContain("flow-1.yaml was edited");
    expect(readFileSync(flow, "utf8")).toBe(`${text}# Mine.\n`);
    expect(existsSync(join(folder, ".faultline/attempt/flows/flow-1.yaml"))).toBe(true);
  },
);

/**
 * A service that exports its app, and whose route succeeds only with the test's fixture.
 *
 * @param code  Its `fixture` and `after` may call `ping`, which has the stores copied.
 */
function createService(name: string, code: Record<"open" | "fixture" | "take", string> & { after?: string }): string {
  const { open, fixture, take, after = "" } = code;
  return createProject(name, {
    "package.json": '{ "type": "module" }',
    "app.js": `import fastify from "fastify";\n${READ_PEM}\n${open}\nexport const app = fastify();
app.post("/take", async (_, reply) => reply.code((${take}) ? 200 : 404).send());`,
    "test.js": `import { app, db } from "./app.js";\nconst ping = () => app.inject("/");\n${fixture}
await app.inject({ method: "POST", url: "/take" });\n${after}\nprocess.exit();`,
  });
}
const RECORD = "record --entry app.js -- node test.js";
const REPLAYS = /✓ (\d) of \1 distinct requests? replays? in the simulator, with 1 of 1 writing route/;
const IN_TRANSACTION = "Some tests run inside a transaction";

it("sees a change of a large table that no statement names", async () => {
  const folder = createService("cascade", {
    open: `import pg from "pg";\nexport const db = new pg.Pool({ user: "postgres", host: "127.0.0.1", port: ${postgres.port} });`,
    fixture: `await db.query("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (a int REFERENCES a ON UPDATE CASCADE, n int)");
await db.query("INSERT INTO a VALUES (1); INSERT INTO b SELECT 1, generate_series(1, 2000)");
await ping();
await db.query("UPDATE a SET id = 2");`,
    take: '(await db.query("UPDATE b SET n = 0 WHERE a = 2 AND n = 1")).rowCount',
  });
  expect((await faultline(folder, RECORD)).output).toMatch(REPLAYS);
});

it("copies Redis, and finds the module of a service that has no start script", async () => {
  const port = await reservePort();
  const keys = ["--tls-cert-file", PEM, "--tls-key-file", PEM, "--tls-ca-cert-file", PEM];
  await startStore(
    "redis-server",
    ["--port", "0", "--tls-port", `${port}`, "--bind", "127.0.0.1", "--save", "", "--requirepass", "s3cret", ...keys],
    port,
  );
  const folder = createService("redis", {
    open: `import Redis from "ioredis";\nexport const db = new Redis({ port: ${port}, password: "s3cret", db: 2, host: "127.0.0.1", tls: { ca: pem, cert: pem, key: pem } });`,
    fixture: `await db.mset(Array.from({ length: 1000 }, (_, i) => ["still" + i, i]).flat());
await db.multi().xadd("s", "1-1", "job", "a").xadd("s", "1-2", "job", "b").exec();
await ping();
await db.multi().xgroup("CREATE", "s", "g", 0).xreadgroup("GROUP", "g", "c", "COUNT", 1, "STREAMS", "s", ">").del("still0").set("still1", "new").exec();
await db.multi().hset("h", "é", "1").zadd("z", "inf", "m").rpush("l", "a").pexpire("l", 600000).exec();`,
    take: `(await db.hget("h", "é")) && (await db.zcard("z")) && (await db.pttl("l")) > 0 && (await db.lpop("l")) &&
  String(await db.mget("still0", "still1", "still2")) === ",new,2" && (await db.xack("s", "g", "1-1")) &&
  String(await db.xreadgroup("GROUP", "g", "c", "STREAMS", "s", ">")) === "s,1-2,job,b"`,
  });
  expect((await faultline(folder, "record -- node test.js")).output).toMatch(REPLAYS);
  expect((await faultline(folder, "record --replay --entry app.js")).output).toMatch(REPLAYS);
  const copies = join(folder, ".faultline/recording/copies");
  expect(
    readdirSync(copies).filter((name) => readFileSync(join(copies, name), "utf8").includes("still2")),
  ).toHaveLength(1);

  writeFiles(folder, {
    "test.js": 'import { app, db } from "./app.js";\nawait db.setrange("big", 70e6, "x");\nawait app.inject("/");',
  });
  expect(await faultline(folder, RECORD)).toMatchObject({
    code: 2,
    output: expect.stringContaining("at most 64 MB are copied"),
  });
});

it("keeps a finding with the rows and variables that it needs, and with none of their secrets", async () => {
  const port = await reservePort();
  await startStore("redis-server", ["--port", `${port}`, "--bind", "127.0.0.1", "--save", ""], port);
  const createApp = (stamp: string, check = "true"): string => `import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { parseEnv } from "node:util";
import Redis from "ioredis";
export const env = parseEnv(readFileSync(".env", "utf8"));
export const db = new Redis(${port});
export const app = createServer(async ({ headers }, response) => {
  if (headers["x-api-key"] !== env.API_KEY || !(await db.exists("card:2")) || !(${check})) return response.writeHead(403).end();
  ${stamp};
  response.end();
});`;
  const lostUpdate = 'await db.hset("card:2", "stamps", Number(await db.hget("card:2", "stamps")) + 1)';
  const folder = createProject("keep", {
    ".env": "API_KEY=MadeUp-key-1\nMAIL_TOKEN=MadeUp-mail-2\n",
    "app.js": createApp(lostUpdate, 'env.API_KEY.startsWith("Made")'),
    "test.js": `import { app, db, env } from "./app.js";
for (const id of [1, 2, 3]) await db.hset("card:" + id, { stamps: 0, note: env.MAIL_TOKEN });
await fetch("http://localhost:" + app.listen(0).address().port + "/stamp", { method: "POST", headers: { "x-api-key": env.API_KEY } });
process.exit();`,
  });
  await faultline(folder, RECORD);
  const [keep = ""] = /shrink \S+ --keep/.exec((await faultline(folder, "explore --runs 0 --workers 1")).output) ?? [];
  expect(readFileSync(join(folder, "reports/explore-flow-1/.gitignore"), "utf8")).toBe("*\n");
  expect((await faultline(folder, keep)).output).toContain(
    "only with the real value of API_KEY, so nothing was written",
  );

  writeFiles(folder, { "app.js": createApp(lostUpdate) });
  const { output } = await faultline(folder, keep);
  expect(output).toMatch(/1 of 3 recorded rows.*\n.* 1 of \d+ variables: API_KEY\.\n.*replaced: API_KEY, MAIL_TOKEN\./);
  expect(execFileSync("grep", ["-r", "", join(folder, "scenarios")], { encoding: "utf8" })).not.toMatch(
    /MadeUp|card:[13]/,
  );
  expect((await faultline(folder, keep)).output).toContain("It already exists.");

  for (const name of [".faultline", ".env", "reports"]) rmSync(join(folder, name), { recursive: true });
  expect((await faultline(folder, "corpus")).output).toMatch(/^✓ open/);
  writeFiles(folder, { "app.js": createApp('await db.hincrby("card:2", "stamps", 1)') });
  const kept = "scenarios/corpus/flow-1-stamp-at-once.yaml";
  writeFiles(folder, {
    [kept]: readFileSync(join(folder, kept), "utf8").replace("found:", "found:\n  fixedBy: HINCRBY"),
  });
  expect((await faultline(folder, "corpus")).output).toMatch(/^✓ fixed/);
});

it.runIf(hasServer("mysql"))("copies MySQL", { timeout: 300_000 }, async () => {
  const port = await reservePort();
  const data = writeFiles(join(root, "mysql-server"), {
    "init.sql":
      "CREATE DATABASE shop;\nCREATE USER ann@'127.0.0.1' IDENTIFIED BY 's3cret' REQUIRE SSL;\nGRANT ALL ON shop.* TO ann@'127.0.0.1';\n",
  });
  const common = [
    "--no-defaults",
    `--datadir=${data}/data`,
    "--innodb-redo-log-capacity=8M",
    "--skip-log-bin",
    "--performance-schema=off",
  ];
  if (process.getuid?.() === 0) common.push("--user=root");
  await once(spawn(findServer("mysql")!, [...common, "--initialize-insecure"], { stdio: "ignore" }), "exit");
  const own = [
    `--port=${port}`,
    "--bind-address=127.0.0.1",
    "--mysqlx=off",
    `--socket=${data}/socket`,
    `--init-file=${data}/init.sql`,
  ];
  await startStore(findServer("mysql")!, [...common, ...own], port);
  const folder = createService("mysql", {
    open: `import mysql from "mysql2/promise";
export const db = mysql.createPool({ host: "127.0.0.1", port: ${port}, user: "ann", password: "s3cret", database: "shop", multipleStatements: true, ssl: { rejectUnauthorized: false } });`,
    fixture: `await db.query("CREATE TABLE a (id serial, data blob, note text, n int); CREATE VIEW b AS SELECT * FROM a; " +
  "CREATE TRIGGER c BEFORE UPDATE ON a FOR EACH ROW BEGIN SET NEW.n = 7; END; INSERT INTO a (data, note) VALUES (X'00ff', ?)", ["it's é\\\\"]);`,
    take: `(await db.query("UPDATE a SET n = 1; SELECT * FROM b WHERE data = X'00ff' AND n = 7 AND note = ?", ["it's é\\\\"]))[0][1].length`,
    after: `await db.query("CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO SELECT 1");
await (await db.getConnection()).beginTransaction();\nawait ping();`,
  });
  const { output } = await faultline(folder, RECORD);
  expect(output).toMatch(REPLAYS);
  expect(output).toContain(IN_TRANSACTION);
  expect(output).toContain("are not copied: event nightly.");
});

it.runIf(hasServer("mongodb"))("copies MongoDB", { timeout: 300_000 }, async () => {
  const port = await reservePort();
  mkdirSync(join(root, "mongodb-server"));
  const keys = ["--tlsMode", "requireTLS", "--tlsCertificateKeyFile", PEM, "--tlsCAFile", PEM];
  await startStore(
    findServer("mongodb")!,
    ["--port", `${port}`, "--dbpath", join(root, "mongodb-server"), "--auth", "--nounixsocket", ...keys],
    port,
  );
  const { MongoClient } = await import("mongodb");
  const client = new MongoClient(`mongodb://127.0.0.1:${port}`, {
    tls: true,
    tlsCAFile: PEM,
    tlsCertificateKeyFile: PEM,
  });
  await client.db("admin").command({ createUser: "ann", pwd: "s3cret", roles: ["root"] });
  await client.close();
  const folder = createService("mongodb", {
    open: `import { MongoClient } from "mongodb";
export const db = new MongoClient("mongodb://ann:s3cret@127.0.0.1:${port}", { tls: true, ca: pem, cert: pem, key: pem }).db("shop").collection("a");`,
    fixture: `await db.createIndex({ n: 1 }, { unique: true });
await db.insertMany(Array.from({ length: 150 }, (_, n) => ({ n, at: new Date(4) })));
await ping();
await db.updateOne({ n: 149 }, { $set: { at: new Date(5) } });`,
    // A single server refuses the transaction, but the driver has begun it.
    after: `const session = db.client.startSession();\nsession.startTransaction();
await db.insertOne({}, { session }).catch(() => {});\nawait ping();`,
    take: '(await db.indexExists("n_1")) && (await db.deleteOne({ n: 149, at: new Date(5) })).deletedCount',
  });
  const { output } = await faultline(folder, RECORD);
  expect(output).toMatch(REPLAYS);
  expect(output).toContain(IN_TRANSACTION);
});

it("learns the prefix of the entry, an address that the service completes, and the patterns of routers", async () => {
  const folder = createProject("suffix", {
    "app.js": `import express from "express";
import pg from "pg";
export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL + "gres" });
const add = (request, response, next) => db.query("INSERT INTO tags VALUES ($1)", [request.params.name]).then(() => response.end(), next);
export const app = express().use("/tags", express.Router().put("/:name", add));`,
    "server.js":
      'import express from "express";\nimport { app } from "./app.js";\nexpress().use("/shop", app).listen(3000);',
    "test.js": `import { app, db } from "./app.js";
const server = app.listen(0, "127.0.0.1");
await db.query("CREATE TABLE tags (name text CHECK (name <> 'bad'))");
for (const name of ["tea", "bad"]) await fetch("http://127.0.0.1:" + server.address().port + "/tags/" + name, { method: "PUT" });
await db.query("DROP TABLE tags");
process.exit();`,
  });
  const env = { DATABASE_URL: `postgres://postgres@127.0.0.1:${postgres.port}/post` };
  expect((await faultline(folder, "record -- node test.js", env)).output).toContain("✓ 2 of 2 distinct requests");
  expect(readFileSync(join(folder, ".faultline/recording/flows/flow-1.yaml"), "utf8")).toMatch(
    /PUT \/shop\/tags\/tea: PUT \/tags\/:name\s+PUT \/shop\/tags\/bad: PUT \/tags\/:name/,
  );
});

it("gives a service that sends mail an inbox, under the name that its variables have", async () => {
  const server = createServer((socket) => socket.on("data", () => socket.end("250 ok\r\n")).write("220 hi\r\n"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const folder = createProject("mail", {
    "app.js": `import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
export const createApp = (host) => createServer(async (_, response) => {
  const smtp = connect(process.env.SMTP_PORT, host);
  await once(smtp, "data");
  smtp.write("EHLO app\\r\\n");
  response.end(String(await once(smtp, "data")).slice(0, 3));
});`,
    "server.js": 'import { createApp } from "./app.js";\ncreateApp(process.env.SMTP_HOST).listen(3000);',
    "test.js": `import { createApp } from "./app.js";
const server = createApp("127.0.0.1").listen(0, "127.0.0.1", async () => {
  await fetch("http://127.0.0.1:" + server.address().port + "/invitations", { method: "POST" });
  process.exit();
});`,
  });
  const SMTP_PORT = String((server.address() as AddressInfo).port);
  for (const SMTP_HOST of ["localhost", "smtp.shop.example"]) {
    const { output } = await faultline(folder, "record -- node test.js", { SMTP_HOST, SMTP_PORT });
    expect(output).toContain("✓ 1 of 1 distinct request");
  }
});

it("keeps a recording whose replay is killed", async () => {
  const folder = createProject("killed", {
    "app.js":
      'import express from "express";\nexport const app = express().post("/", (_, response) => response.end());',
    "server.js": 'import { app } from "./app.js";\napp.listen(3000);',
    "stuck.js": "for (;;);",
    "test.js": `import { app } from "./app.js";
const server = app.listen(0, "127.0.0.1", async () => {
  await fetch("http://127.0.0.1:" + server.address().port, { method: "POST" });
  process.exit();
});`,
  });
  const args = [resolve("dist/cli/start.js"), ..."record --entry stuck.js -- node test.js".split(" ")];
  const child = spawn(process.execPath, args, { cwd: folder, stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  await expect.poll(() => globSync(".faultline/*/manifest.json", { cwd: folder }), { timeout: 15_000 }).toHaveLength(1);
  child.kill("SIGKILL");
  expect(await once(child, "close")).toEqual([null, "SIGKILL"]);
  expect((await faultline(folder, "record --replay --entry server.js")).output).toContain("✓ 1 of 1 distinct request");
});

it("names the answer that a mocked request gets within its flow, where its session is still known", async () => {
  const folder = createProject("mocked", {
    "app.js": `import express from "express";
import pg from "pg";
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await db.query("SELECT 1");
export const state = { isSignedIn: false, status: 200 };
export const app = express()
  .post("/login", (_, response) => response.json((state.isSignedIn = true)))
  .get("/report", (_, response) => response.sendStatus(state.isSignedIn ? state.status : 401));`,
    "server.js": 'import { app } from "./app.js";\napp.listen(3000);',
    "test.js": `import { app, state } from "./app.js";
const server = app.listen(0, "127.0.0.1", async () => {
  const url = "http://127.0.0.1:" + server.address().port;
  await fetch(url + "/login", { method: "POST" });
  state.status = 500;
  await fetch(url + "/report");
  process.exit();
});`,
  });
  const env = { DATABASE_URL: `postgres://postgres@127.0.0.1:${postgres.port}/postgres` };
  const { output } = await faultline(folder, "record -- node test.js", env);
  expect(output).toContain("GET /report is left out. It was answered 500, but in the simulator 200");
});

it("borrows no request that fits only in the first moment of a flow", async () => {
  const folder = createProject("moment", {
    "app.js": `import express from "express";
import pg from "pg";
export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const add = (_, response) => db.query("INSERT INTO marks DEFAULT VALUES").then(() => response.end());
const refuseLate = (_, response, next) => (app.isTested || process.uptime() < 2 ? next() : response.sendStatus(401));
export const app = express().post("/first", add).post("/always", add).post("/early", refuseLate, add);`,
    "server.js": 'import { app } from "./app.js";\napp.listen(3000);',
    "test.js": `import { app, db } from "./app.js";
const server = Object.assign(app, { isTested: true }).listen(0, "127.0.0.1");
for (const path of ["/first", "/always", "/early"]) {
  await db.query("CREATE TABLE marks (id serial PRIMARY KEY)");
  await fetch("http://127.0.0.1:" + server.address().port + path, { method: "POST" });
  await db.query("DROP TABLE marks");
}
process.exit();`,
  });
  const env = { DATABASE_URL: `postgres://postgres@127.0.0.1:${postgres.port}/postgres` };
  await faultline(folder, "record -- node test.js", env);
  const flow = readFileSync(join(folder, ".faultline/recording/flows/flow-1.yaml"), "utf8");
  expect(flow.match(/(?<=request: POST )\/\w+/g)).toEqual(["/first", "/always"]);
});
