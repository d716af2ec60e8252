// `faultline record` in a project of `init`: a file from a browser, commands that never end, and refusals.
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { writeFiles, type Files } from "../init/run-init.ts";

const root = testFolder().path;
const SCHEMA = "CREATE TABLE items (id serial PRIMARY KEY, name text, data bytea, stock int)";
const APP = `import fastify from "fastify";
import pg from "pg";
export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
export const app = fastify();
app.addContentTypeParser("*", { parseAs: "buffer" }, (_, body, done) => done(null, body));
app.post("/login", async (_, reply) => reply.header("set-cookie", "sid=" + crypto.randomUUID()).send({}));
app.post("/items", async ({ body, headers }, reply) => {
  if (headers.cookie === undefined) return reply.code(401).send();
  return reply.code(201).send((await db.query("INSERT INTO items (name, stock) VALUES ($1, 1) RETURNING id", [body.name])).rows[0]);
});
app.post("/items/:id/buy", async ({ params }) => (await db.query("UPDATE items SET stock = stock - 1 WHERE id = $1", [params.id]), {}));
app.post("/refill", async ({ body }) => (await db.query("UPDATE items SET stock = 9 WHERE id = $1", [body.which]), {}));
app.post("/upload", async ({ body }) => ({ length: body.length }));
app.get("/admin", async ({ headers }, reply) => reply.code(headers["x-api-key"] === process.env.API_KEY ? 200 : 403).send());
app.get("/real", async (_, reply) => reply.code(process.env.PGPORT === undefined ? 404 : 200).send());`;

async function createProject(name: string, files: Files, flags = ["--no-boot"]): Promise<string> {
  const manifest = { type: "module", scripts: { start: "node server.js" }, dependencies: { pg: "8", fastify: "5" } };
  const folder = writeFiles(join(root, name, "shop"), {
    "package.json": JSON.stringify(manifest),
    "app.js": APP,
    // Fastify listens only on localhost.
    "server.js": 'import { app } from "./app.js";\nawait app.listen({ port: 3000 });',
    "schema.sql": SCHEMA,
    ".env": "API_KEY=r3al-key-of-the-team",
    ...files,
  });
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  expect((await faultlineInProcess(folder, ["init", ...flags])).code).toBe(0);
  return folder;
}

function readScenario(folder: string, name = "shop") {
  const text = readFileSync(join(folder, `scenarios/${name}.yaml`), "utf8");
  return { text, ...(parse(text) as { workload: object[]; checks: unknown }) };
}

const entry = (line: string, more: { request?: object; response?: object } = {}) => {
  const [method, url, status] = line.split(" ");
  return {
    startedDateTime: "2026-03-01T10:00:00+01:00",
    request: { method, url, ...more.request },
    response: { status: Number(status), ...more.response },
  };
};
const HAR = JSON.stringify({
  log: {
    entries: [
      entry("GET https://shop.example/app.js 200"),
      entry("POST https://shop.example/login 200", {
        response: { headers: [{ name: "Set-Cookie", value: "sid=s3ss1on; Secure" }] },
      }),
      entry("POST https://shop.example/items 201", {
        request: {
          headers: [{ name: ":authority" }],
          cookies: [{ name: "sid", value: "s3ss1on" }],
          postData: { mimeType: "application/json", text: '{"name":"tée","password":"hunter2"}' },
        },
        response: { content: { text: Buffer.from('{"id":812}').toString("base64"), encoding: "base64" } },
      }),
      entry("POST https://shop.example/items/812/buy 200"),
      entry("POST https://metrics.example/collect 204"),
    ],
  },
});

it("reads a HAR file, replaces its own steps, and keeps those that someone changed", async () => {
  const folder = await createProject("har", { "a.har": Buffer.from(`\uFEFF${HAR}`, "utf16le") });
  const record = () => faultlineInProcess(folder, ["record", "--har", "a.har"]);
  expect((await record()).stdout).toMatch(/left out.*: metrics\.example\.\n[^]*✓ 3 of 3 requests/);
  const { text, workload } = readScenario(folder);
  expect(text).not.toMatch(/hunter2|s3ss1on/);
  expect(workload).toMatchObject([
    { steps: [{ user: "user1" }, { json: { name: "tée" } }, { request: "POST /items/{item}/buy" }] },
  ]);
  await record();
  expect(readScenario(folder).text).toBe(text);
  writeFiles(folder, { "scenarios/shop.yaml": text.replace("tée", "tea") });
  await record();
  expect(readScenario(folder).text).toContain("tea");
  expect(readScenario(folder, "shop-recorded").workload).toEqual(workload);
});

it("ends commands that never exit, and records those that replace NODE_OPTIONS", async () => {
  const send = (path: string) =>
    `import { app } from "./app.js";\nawait app.inject({ method: "POST", url: "${path}", payload: {} });\nsetInterval(() => {}, 100);\n`;
  const folder = await createProject("endless", {
    "jest.js": `${send("/login")}console.warn("Jest did not exit one second after the test run has completed.");`,
    // Work for longer than the idle time is no reason to end it.
    "watcher.js": `for (const end = Date.now() + 1700; Date.now() < end; );\n${send("/refill")}process.on("SIGTERM", () => {});
(await import("node:fs")).writeFileSync("pid", String(process.pid));`,
  });
  const command = "NODE_OPTIONS=--no-warnings node jest.js && node watcher.js; true";
  const { stdout } = await faultlineInProcess(folder, ["record", "--idle", "1s", "--", command]);
  expect(stdout).toMatch(/✓ 2 requests recorded\n! The command was ended after 1 s without work/);
  const status = `/proc/${readFileSync(join(folder, "pid"), "utf8")}/status`;
  expect(existsSync(status) ? readFileSync(status, "utf8") : "zombie").toContain("zombie");
});

it("names a request for which the simulator refuses something, and fails if too few routes are left", async () => {
  const server = `import { app } from "./app.js";
import { getHeapSnapshot } from "node:v8";
app.post("/dump", async () => (globalThis.isTest ? {} : getHeapSnapshot()));
if (!globalThis.isTest) await app.listen({ port: 3000 });`;
  const test = `globalThis.isTest = true;
const { app } = await import("./app.js");
await import("./server.js");
for (const url of ["/dump", "/other"]) await app.inject({ method: "POST", url, payload: {} });`;
  const folder = await createProject("limit", { "server.js": server, "test.js": test });
  const { text } = readScenario(folder);
  const { code, stdout } = await faultlineInProcess(folder, ["record", "--", "node", "test.js"]);
  expect(stdout).toMatch(/POST \/dump is left out.*getHeapSnapshot[^]*✗ 1 of 2 distinct requests/);
  expect(code).toBe(1);
  expect(readScenario(folder).text).toBe(text);
});

it("imports an entry that fails as the main module, and names the line of an outside call", async () => {
  const folder = writeFiles(join(root, "imported"), {
    "package.json": '{ "scripts": { "start": "node server.js" } }',
    "server.js": `module.exports = require("node:http").createServer(({ url }, response) => {
  if (url === "/login") response.end();
  else require("node:http").get(process.env.RATES, (answer) => answer.pipe(response)).on("error", () => response.writeHead(500).end());
});
if (require.main === module) require("node:net").connect(3306, () => module.exports.listen(3000));`,
    "test.js": `const listen = (server) => "http://localhost:" + server.listen(0).address().port;
process.env.RATES = listen(require("node:http").createServer((_, response) => response.end("1")));
try { process.dlopen({}, "better_sqlite3.node"); } catch {}
const url = listen(require("./server.js"));
fetch(url + "/login", { method: "POST" }).then(() => fetch(url + "/rate")).then(() => process.exit());`,
  });
  const { stdout } = await faultlineInProcess(folder, ["record", "--", "node", "test.js"]);
  expect(stdout).toContain("The tests load SQLite, which is native code, so its database is not copied.");
  expect(stdout).toMatch(/calls localhost:\d+ at server\.js:3[^]*✓ 1 of 2 distinct requests/);
});

it("follows an init that has learned the account of the database from the first start", async () => {
  const url = "postgres://ann@localhost/orders";
  const server = `import pg from "pg";\nawait new pg.Client("${url}").connect();\nawait import("./listen.js");`;
  const listen = 'import { app } from "./app.js";\nawait app.listen({ port: 3000 });';
  const folder = await createProject("account", { "server.js": server, "listen.js": listen }, []);
  expect(readScenario(folder).text).toMatch(/config: \{(?=.*user: ann)(?=.*database: orders)/);
});

it.each([
  [[], /either a command after --/],
  [["--har", "none.har"], /none\.har RECORD: File not found/],
  [["--har", "package.json"], /RECORD: Invalid "log"/],
  [["--har", "a.har", "--host", "other"], /one of shop\.example, metrics\.example/],
  [["--replay"], /No recording was found/],
  [["--entry", "none.js", "--", "true"], /none\.js RECORD: The file of the service does not exist/],
  [["--", "no-such-program"], /cannot be started/],
  [
    ["--", "node", "-e", "process.exit(process.argv.slice(1).join().length)", "1.10", "--open"],
    /exit code 11, and sent no request/,
  ],
  [["--scenario", "none.yaml", "--", "true"], /Invalid --scenario "none\.yaml"/],
])("refuses %j, and changes nothing", async (args, message) => {
  const folder = await createProject(`refused${args.join().replace(/\W/g, "")}`, { "a.har": HAR });
  const { text } = readScenario(folder);
  const { code, stderr } = await faultlineInProcess(folder, ["record", ...args]);
  expect([code, stderr, readScenario(folder).text]).toEqual([2, expect.stringMatching(message), text]);
});
