import { describe, expect, it } from "vitest";
import { project, SERVER } from "./project.ts";

const { run } = project({
  "server.mjs": SERVER,
  "plain.js": `require("node:http").createServer((_, response) => response.end()).listen(80);`,
  // Fails after 3 s, by itself or because a call has.
  "user.mjs": `
    const fail = (error) => { if (process.env.EXITS) process.exit(1); throw error; };
    setInterval(() => fetch("http://db", { signal: AbortSignal.timeout(500) }).then((r) => r.text(), process.env.CALM ? () => {} : fail), 100);
    setTimeout(() => fail(new TypeError("bug")), 3_000);`,
  "hangs.mjs": `
    import { createServer } from "node:http";
    import { Readable, Writable } from "node:stream";
    import { json } from "node:stream/consumers";
    import { finished, pipeline } from "node:stream/promises";
    const readers = {
      iterate: async (request) => { for await (const _ of request); },
      json,
      finished: (request) => finished(request.resume()),
      pipeline: (request) => pipeline(request, new Writable({ write: (_, __, done) => done() })),
      web: (request) => new Response(Readable.toWeb(request)).text(),
      never: () => {},
      middleware: (request, response) => (response.on("close", () => {}), json(request)),
    };
    let count = 0;
    createServer(async (request, response) => {
      const n = ++count;
      await readers[process.env.HOW](request, response);
      if (n !== 2) response.end();
    }).listen(80);`,
  "child.mjs": `
    import * as children from "node:child_process";
    import { createServer } from "node:http";
    const ways = {
      spawn: () => children.spawn("python3", ["job.py"]),
      exec: () => children.execSync("git rev-parse HEAD"),
      exits: () => children.exec("migrate", (error) => process.exit(error ? 1 : 0)),
      worker: () => children.spawn("python3", ["job.py"]).on("error", () => {}),
      probe: () => children.exec("git rev-parse HEAD", () => {}),
      request: () => {},
    };
    ways[process.env.HOW]();
    createServer((_, response) => {
      if (process.env.HOW === "request") children.execFile("convert", () => response.writeHead(500).end());
      else response.writeHead(500).end();
    }).listen(80);`,
});

it("excuses a request on a connection whose keep-alive timeout ended behind a delayed answer", async () => {
  // The next request races with the FIN behind that answer, so it fails only at some seeds.
  const yaml = `
    nodes: [{ name: app, run: ./plain.js }]
    workload: [{ kind: http, target: "http://app", rate: 4/s, until: 15s, steps: [{ request: GET /x, expect: 200 }] }]
    faults: [{ kind: hold, at: { after: c -> app GET /x, nth: 5 }, for: 8s }]`;
  let failed = 0;
  for (let seed = 1; seed <= 20 && failed === 0; seed++) {
    const { result } = await run(yaml, String(seed));
    expect(result.outcome).toBe("holds");
    failed = result.counts.operations - result.counts.ok;
  }
  expect(failed).toBe(1);
});

describe("the end of a process", () => {
  const CASES: [string, string, boolean][] = [
    ["{ kind: kill, node: db, at: 1s, for: 1s }", "", true],
    ["{ kind: hold, node: db, at: 1s, for: 1s }", "", true],
    ["{ kind: hold, node: db, at: 1s, for: 200ms }", "", false],
    ["{ kind: kill, node: other, at: 1s, for: 1s }", "", false],
    ["{ kind: kill, node: db, at: 1s, for: 500ms }", "CALM: 1", false],
    ["{ kind: disk-full, node: db, at: 1s, optional: true }", "", false],
  ];
  const NODES = "{ name: db, run: ./server.mjs }, { name: other, run: ./server.mjs }";

  it.each(CASES)("of a script after %s %s has a cause: %s", async (fault, env, hasCause) => {
    const { result } = await run(`
      nodes: [${NODES}]
      workload: [{ run: ./user.mjs, after: db, env: { ${env} } }]
      faults: [${fault}]
      duration: 4s`);
    expect(result.outcome).toBe(hasCause ? "inconclusive" : "violated");
  });

  it.each(CASES)("under a supervisor after %s %s has a cause: %s", async (fault, env, hasCause) => {
    const { result } = await run(`
      nodes: [${NODES}, { name: api, run: ./user.mjs, after: db, restart: always, env: { EXITS: 1, ${env} } }]
      faults: [${fault}]
      checks: []
      duration: 4s`);
    expect(result.outcome).toBe(hasCause ? "holds" : "violated");
  });
});

describe("requests-end sees a handler that never answers", () => {
  const yaml = (how: string, { size = 1, faults = "" } = {}): string => `
    nodes: [{ name: api, run: ./hangs.mjs, env: { HOW: ${how} } }, { name: other, run: ./server.mjs }]
    workload: [{ kind: http, target: "http://api", until: 2s, steps: [{ request: POST /orders, json: "${"a".repeat(size)}", timeout: 1s }] }]
    faults: [${faults}]
    duration: 40s`;
  const UNANSWERED = /^POST \/orders, .* still had no answer/;

  it.each(["iterate", "json", "finished", "pipeline", "web", "never", "middleware"])(
    "with the reader %s",
    async (how) => {
      expect((await run(yaml(how))).findings).toMatch(UNANSWERED);
    },
  );

  it("that leaves a large body unread", async () => {
    const { findings } = await run(`${yaml("never", { size: 400_000 })}\n    checks: [requests-end]`);
    expect(findings).toMatch(UNANSWERED);
  });

  it.each([
    "{ kind: disk-full, node: api, at: 0s, optional: true }",
    "{ kind: kill, node: other, at: 0s }",
    "{ kind: delay, by: 5ms, at: 0s }",
  ])("during the endless fault %s", async (faults) => {
    expect((await run(yaml("json", { faults }))).findings).toMatch(UNANSWERED);
  });
});

describe("a child process", () => {
  const yaml = (how: string): string => `
    nodes: [{ name: api, run: ./child.mjs, env: { HOW: ${how} } }]
    workload: [{ kind: http, target: "http://api", until: 1s, steps: [{ request: GET /, expect: 200 }] }]
    duration: 2s`;

  it.each(["spawn", "exec", "exits", "worker", "request"])(
    "that is needed leaves the run undecided: %s",
    async (how) => {
      const { result, findings } = await run(yaml(how));
      expect([result.exitCode, findings]).toEqual([3, expect.stringContaining("child processes are not simulated")]);
    },
  );

  it("hides no violation if the program only probed for a tool at its start", async () => {
    expect((await run(yaml("probe"))).result.exitCode).toBe(1);
  });
});
