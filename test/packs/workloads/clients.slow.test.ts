import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { runFile, runStack, server } from "../http/stack.ts";
import { findVerdict, runStore, STORE } from "./run.ts";

const IMPORT = `import { send } from "./connection.js";`;
const REQUIRE = `const send = async (...call) => (await import("./connection.js")).send(...call);`;
const READ = `(key) => send(node, "get", key)`;
const WRITE = `(key, value) => send(node, "put", key, value)`;
const OPEN = `${IMPORT} let node; export const open = (given) => (node = given);`;
const SHORT = "until: 500ms";

describe("a client", () => {
  it.each([
    ["named exports", "c.js", `${OPEN} export const read = ${READ}, write = ${WRITE};`],
    [
      "CommonJS",
      "c.cjs",
      `${REQUIRE} let node; module.exports = { open(n) { node = n; }, read: ${READ}, write: ${WRITE} };`,
    ],
    [
      "TypeScript",
      "c.ts",
      `${IMPORT} let node: string; export function open(n: string): void { node = n; } export const read = ${READ}, write = ${WRITE};`,
    ],
    [
      "a default object",
      "c.js",
      `${IMPORT} export default { open(node) { this.node = node; }, read(key) { return send(this.node, "get", key); },
        write(key, value) { return send(this.node, "put", key, value); } };`,
    ],
    [
      "a class",
      "c.js",
      `${IMPORT} export default class { constructor(node) { this.read = ${READ}; this.write = ${WRITE}; } }`,
    ],
    ["a factory", "c.js", `${IMPORT} export default async (node) => ({ read: ${READ}, write: ${WRITE} });`],
    [
      "no open, and values as Buffers",
      "c.js",
      `${IMPORT} const node = "db1"; export const write = ${WRITE}, read = async (key) => Buffer.from(String(await send(node, "get", key) ?? ""));`,
    ],
  ])("may have %s", async (_, file, client) => {
    const ran = await runStore("register", { file, client, keys: SHORT });
    expect(ran.findings).toBe("");
    expect(findVerdict(ran, "linearizable")).toBe("holds");
  });

  it("may be named in a scenario in code, and gives the same digest in each run", async () => {
    const code = `import { defineScenario } from "faultline";
      export default defineScenario({ name: "code", nodes: [{ name: "db", run: "./server.js", env: { ID: "db" } }],
        workload: [{ kind: "set", client: "./client.js", env: { KIND: "set" }, until: "500ms", timeout: "1s" }] });`;
    const folder = mkdtempSync(join(tmpdir(), "faultline-workloads-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const [name, text] of Object.entries({ ...STORE, "code.ts": code })) writeFileSync(join(folder, name), text);
    const first = await runFile(join(folder, "code.ts"));
    expect(first.outcome).toBe("holds");
    expect((await runFile(join(folder, "code.ts"))).result.digest).toBe(first.result.digest);
  });

  it("may take the name of its one set", async () => {
    const client = `${OPEN} export const add = (key, element) => send(node, "add", element), read = (key) => send(node, "elements");`;
    expect((await runStore("set", { client, keys: `${SHORT}, keys: 1` })).outcome).toBe("holds");
  });

  it.each([
    [
      `export const raed = ${READ}, write = ${WRITE};`,
      'client.js does not work as a client of "register": it has no function read(key). It exports open, raed and write',
    ],
    [
      `export const read = ${READ}, write = (db, key, value) => 0;`,
      "write has 3 parameters; expected write(key, value)",
    ],
    [
      `export const read = () => ({ rows: [] }), write = ${WRITE};`,
      'read returned {"rows":[]}; expected the number that was stored, or null',
    ],
    [
      `export const read = () => {}, write = ${WRITE};`,
      "calls of read succeeded; the most frequent error was: it returned undefined",
    ],
    [`export const read = ${READ}, write = ${WRITE}, cas = () => {};`, "cas returned undefined; expected true if"],
    [`export const read = ${READ}, write = () => db.put();`, "write failed: ReferenceError: db is not defined"],
    [`import "no-such-driver";`, "loading it failed: Cannot find package 'no-such-driver'"],
    ["export const read = ;", "loading it failed: SyntaxError"],
    [
      `export const read = ${READ}, write = ${WRITE}, setup = () => { throw new Error("no such table"); };`,
      "setup failed at db: no such table. The first client tried for 60 s",
    ],
    [
      `export const read = () => fetch("http://db:1234"), write = read;`,
      "operations succeeded, too few for a verdict; the most frequent error was: TypeError: fetch failed (connect ECONNREFUSED",
    ],
  ])("leaves the run not decided with %s", async (code, message) => {
    const ran = await runStore("register", { client: `${OPEN} ${code}`, keys: "until: 1s", count: 1 });
    expect(ran.findings).toContain(message);
    expect(ran.outcome).toBe("inconclusive");
  });

  it("fails definitely by a mark on the error or by isDefinite, and is opened again only after an unknown outcome", async () => {
    const client = `let calls = 0;
      export const open = () => console.log("open"), close = () => console.log("close");
      export const isDefinite = (error) => error.message === "refused";
      export async function generate() {
        console.log("call", ++calls);
        if (calls === 1) throw Object.assign(new Error("marked"), { definite: true });
        if (calls === 2) throw new Error("refused");
        if (calls === 3) throw new Error("lost");
        return calls;
      }`;
    const ran = await runStore("unique-ids", { client, count: 1, keys: "until: 1s, clients: 1" });
    expect(ran.operations.slice(0, 4).map(({ outcome }) => outcome)).toEqual(["fail", "fail", "info", "ok"]);
    expect(ran.lines.slice(0, 7)).toEqual(["open", "call 1", "call 2", "call 3", "close", "open", "call 4"]);
  });

  it("does not let a call that timed out use the next connection", async () => {
    const client = `let connection;
      export const open = () => void (connection = Date.now());
      export async function generate() {
        const mine = connection;
        await new Promise((resolve) => setTimeout(resolve, 300));
        console.log(mine === connection ? "own" : "next");
      }`;
    const ran = await runStore("unique-ids", { client, count: 1, keys: "until: 1s, clients: 1, timeout: 100ms" });
    expect(ran.operations[0]).toEqual({ outcome: "info", error: "timeout after 100ms" });
    expect(new Set(ran.lines)).toEqual(new Set(["own"]));
  });

  describe("is evaluated again", () => {
    const HANG = "new Promise(() => {})";
    /** @param secondCall  The result of the second operation. @returns the files, in the order of their evaluations. */
    async function listEvaluations(kind: string, secondCall: string): Promise<readonly string[]> {
      const client = `import { shared } from "./shared.js";
        console.log("client");
        let abort;
        export const close = () => abort?.(new Error("closed"));
        const call = () => (++shared.calls === 2 ? ${secondCall} : shared.calls);
        export const generate = call, enqueue = call, dequeue = () => null;`;
      const yaml = `nodes: [{ name: db, run: ./server.js, env: { ID: db } }]
workload: [{ kind: ${kind}, client: ./client.js, until: 1s, clients: 1, timeout: 100ms }]`;
      const shared = `console.log("shared"); export const shared = { calls: 0 };`;
      const { lines, operations } = await runStack(yaml, { ...STORE, "client.js": client, "shared.js": shared });
      expect(operations.filter(({ outcome }) => outcome === "info")).toHaveLength(1);
      return lines;
    }

    it("without its imports, if a call that timed out still runs after close", async () => {
      expect(await listEvaluations("unique-ids", HANG)).toEqual(["shared", "client", "client"]);
    });

    it.each([
      ["after an error", "unique-ids", `Promise.reject(new Error("lost"))`],
      ["if close ends the call that timed out", "unique-ids", "new Promise((_, reject) => (abort = reject))"],
      ["for a queue", "queue", HANG],
    ])("but not %s", async (_, kind, secondCall) => {
      expect(await listEvaluations(kind, secondCall)).toEqual(["shared", "client"]);
    });
  });

  it("loses the connections of its open if it has no close, and survives a driver's error event", async () => {
    const client = `import { connect } from "node:net"; import { once } from "node:events";
      export async function open(node) {
        const socket = connect(3000, node).on("close", () => { console.log("closed"); throw new Error("terminated"); });
        await once(socket, "connect");
      }
      let calls = 0;
      export function generate() { if (++calls === 1) throw new Error("lost"); return calls; }`;
    const ran = await runStore("unique-ids", { client, count: 1, keys: "until: 2s, clients: 1" });
    expect(ran.lines).toEqual(["closed", "closed"]);
    expect(ran.outcome).toBe("holds");
    expect(ran.result.notes?.join()).toContain("threw outside any call, which was ignored: terminated");
  });
});

describe("clients of a cluster whose followers refuse", () => {
  const countRefusing = async (keys: string): Promise<number> => {
    const client = `${IMPORT} let calls = 0; export const open = (node, { client }) => ({
      generate: () => { if (++calls > 3) console.log(client, node); return send(node, "increment", 1); } });`;
    const { lines } = await runStore("unique-ids", { client, bug: "no-forwarding", count: 3, keys });
    return new Set(lines.filter((line) => !line.endsWith("db1"))).size;
  };

  it.each([
    ["half follow, and one stays at each node", "", 2],
    ["all follow", "target: leader", 0],
    ["all stay", "target: all", 4],
  ])("%s", async (_, keys, refusing) => {
    expect(await countRefusing(`until: 1200ms, ${keys}`)).toBe(refusing);
  });

  it("follow or stay in the workload http too, and record the node", async () => {
    const handler = `if (Date.now() % 1e5 > 700) console.log(q.url, process.env.ID);
      if (process.env.ID !== "api1") s.writeHead(503).end(); else s.end();`;
    const yaml = `nodes: [{ name: api, count: 3, run: ./api.cjs, env: { ID: "{id}" } }]
workload:
  - { kind: http, target: "http://api:3000", clients: 6, rate: 60/s, until: 1s, steps: [{ request: "PUT /{client}", as: { write: x, value: "{n}" } }] }`;
    const { lines, operations, result } = await runStack(yaml, { "api.cjs": server(handler) });
    expect([...new Set(lines)].sort()).toEqual(["/1 api1", "/2 api2", "/3 api1", "/4 api1", "/5 api1", "/6 api3"]);
    expect(new Set(operations.map(({ node }) => node))).toEqual(new Set(["api1", "api2", "api3"]));
    expect(result.summary.find(({ name }) => name === "at each node")?.value).toMatch(
      /^api1 .*, api2 0 of \d+, api3 0/,
    );
  });
});

describe("a scenario", () => {
  it.each([
    ["{ kind: set }", /The workload "set" has no client.*exports open\(node\), add\(element\) and read\(\)/s],
    ["{ kind: set, client: ./clint.js }", /File .*clint.js not found/],
    ["{ kind: kv, client: ./client.js }", /The workload "kv" takes no client/],
    ["{ kind: sett, client: ./client.js }", /Did you mean "set"/],
    ["{ kind: set, client: ./client.js, lease: 1s }", /unknown key "lease"/],
    ["{ kind: set, client: ./client.js }, { kind: set, client: ./client.js }", /Two workloads have the kind "set"/],
  ])("is refused with the workload %s", async (entries, message) => {
    await expect(runStack(`nodes: [{ run: ./server.js }]\nworkload: [${entries}]`, STORE)).rejects.toThrow(message);
  });
});
