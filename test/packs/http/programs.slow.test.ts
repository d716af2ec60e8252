import { describe, expect, it } from "vitest";
import { defineScenario, runScenario, stubErrors } from "../../../src/index.ts";
import { runFile, runStack, server, type Ran } from "./stack.ts";

/** A script whose `call` prints status, Retry-After and body, or the code of the error. */
const script = (code: string): string => `import { setTimeout as sleep } from "node:timers/promises";
async function call(url, init) {
  try {
    const answer = await fetch(url, init);
    console.log([answer.status, answer.headers.get("retry-after") ?? [], await answer.text()].flat().join(" ").trim());
  } catch (error) {
    console.log(error.cause?.code ?? error.name);
  }
}
const charge = (key) => call("https://api.pay.example/charges", {
  method: "POST", headers: key ? { "idempotency-key": key } : {}, body: '{"amount":5}', signal: AbortSignal.timeout(900),
});
${code}`;

function runStub(code: string, faults = ""): Promise<Ran> {
  const yaml = `nodes:
  - name: pay
    program: http-stub
    aliases: [api.pay.example]
    config:
      routes:
        POST /charges: { status: 201, json: ["ch_{n}", "{json.amount}"], takes: 80ms, idempotencyKey: Idempotency-Key }
        GET /charges/*: { body: any }
        GET /charges/:id: { json: { id: "{id}", page: "{query.page}", ttl: 5s } }
        GET /charges/last: { status: 402 }
workload: [{ run: ./client.mjs, after: pay }]
faults: [${faults}]`;
  return runStack(yaml, { "client.mjs": script(code) });
}

const effects = ({ result }: Ran): string | undefined =>
  result.summary.find(({ name }) => name === "pay POST /charges")?.value;

describe("http-stub", () => {
  it("answers the most specific route, and names an unknown one", async () => {
    const { lines, result } = await runStub(
      `for (const path of ["charges/a%20b?page=2", "charges/last", "charges/a/b", "refunds"]) await call("http://pay/" + path);`,
    );
    expect(lines.slice(0, 3)).toEqual(['200 {"id":"a b","page":"2","ttl":"5s"}', "402", "200 any"]);
    expect(lines[3]).toMatch(/^404/);
    expect(JSON.stringify(result.notes)).toContain("pay has no route GET /refunds");
  });

  it("gives a repeated key the first answer, during the first request and after a crash", async () => {
    const ran = await runStub(
      `await Promise.all([charge("a"), charge("a")]); await charge(); await sleep(6000); await charge("a");`,
      "{ kind: crash, node: pay, at: 1s, for: 1s }",
    );
    expect(ran.lines).toEqual(['201 ["ch_1",5]', '201 ["ch_1",5]', '201 ["ch_2",5]', '201 ["ch_1",5]']);
    expect(effects(ran)).toBe("2 took effect");
  });

  it.each([
    ["stub-errors, status: 503", '503 {"error":"injected error"}', 1],
    ["stub-rate-limit, retryAfter: 2s, route: POST /charges", '429 2 {"error":"too many requests"}', 1],
    ["stub-slow, by: 2s", "TimeoutError", 2],
    ["stub-no-answer", "ECONNRESET", 2],
    ["stub-no-answer, how: hang", "TimeoutError", 2],
  ])("has the fault %s", async (fault, first, count) => {
    const ran = await runStub(
      "await sleep(200); await charge(); await sleep(1000); await charge();",
      `{ kind: ${fault}, at: 100ms, for: 500ms }`,
    );
    expect([ran.outcome, ...ran.lines]).toEqual(["holds", first, `201 ["ch_${count}",5]`]);
    expect(effects(ran)).toBe(`${count} took effect`);
  });
});

function runBalancer(code: string, { config = "", faults = "", to = "api:3000" } = {}): Promise<Ran> {
  const yaml = `nodes:
  - { name: api, run: ./api.cjs, count: 2, env: { ID: "{id}" } }
  - { name: lb, program: load-balancer, config: { to: "${to}", ${config} } }
workload: [{ run: ./client.mjs, after: lb }]
faults: [${faults}]`;
  const handler = `if (q.url === "/echo") s.end([body.length, q.headers["x-forwarded-proto"], require("net").isIP(q.headers["x-forwarded-for"])].join());
    else if (q.url === "/stream") s.write("first");
    else if (q.url === "/cut") s.write("a", () => setTimeout(() => s.destroy(), 20));
    else if (q.url === "/hang") setTimeout(() => s.end(), 5000);
    else s.end(process.env.ID);`;
  const upgrade = `server.on("upgrade", (q, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\\r\\nconnection: upgrade\\r\\nupgrade: echo\\r\\n\\r\\n");
    socket.pipe(socket);
  });`;
  return runStack(yaml, { "api.cjs": server(handler, upgrade), "client.mjs": script(`await sleep(200); ${code}`) });
}

describe("load-balancer", () => {
  it("takes turns, and passes large bodies, streams, cut answers and upgrades", async () => {
    const { lines, outcome } = await runBalancer(
      `await call("http://lb/"); await call("http://lb:3000/"); await call("http://lb/", { method: "HEAD" });
      await call("https://lb/echo", { method: "POST", body: "x".repeat(200000) });
      const reader = (await fetch("http://lb/stream")).body.getReader();
      console.log(Buffer.from((await reader.read()).value).toString());
      await reader.cancel();
      await call("http://lb/cut"); await call("http://lb/hang");
      (await import("node:http")).get("http://lb/", { headers: { connection: "upgrade", upgrade: "echo" } })
        .on("upgrade", (_, socket) => socket.on("data", (data) => console.log(String(data))).on("end", () => console.log("end")).end("ping"));`,
      { config: "timeout: 2s" },
    );
    expect(outcome).toBe("holds");
    expect(lines.filter((line) => line !== "")).toEqual([
      "200 api1",
      "200 api2",
      "200",
      "200 200000,https,4",
      "first",
      "ECONNRESET",
      "504 api1: no answer",
      "ping",
      "end",
    ]);
  });

  const twice = `await call("http://lb/"); await call("http://lb/");`;
  it.each([
    ["", "502 api1: ECONNREFUSED"],
    ["retries: 1", "200 api2"],
  ])("notices a change after its delay, with { %s }", async (config, first) => {
    const { lines } = await runBalancer(
      `await sleep(1300); await call("http://lb/"); await sleep(1500); ${twice} await sleep(4000); ${twice}`,
      {
        config,
        faults: "{ kind: kill, node: api1, at: 500ms, for: 3s }",
      },
    );
    expect(lines.slice(0, 3)).toEqual([first, "200 api2", "200 api2"]);
    expect(lines.slice(3).sort()).toEqual(["200 api1", "200 api2"]);
  });

  it("answers 503 without a healthy server", async () => {
    const { lines } = await runBalancer(`await sleep(3000); await call("http://lb/");`, {
      faults: "{ kind: kill, node: api, at: 500ms, for: 5s }",
    });
    expect(lines).toEqual(["503 no healthy server"]);
  });

  it("names a wrong group before the run, and a wrong port in it", async () => {
    await expect(runBalancer("", { to: "apo:3000" })).rejects.toThrow(/case\.yaml:4:[^]*"api"/);
    const { outcome, findings } = await runBalancer("", { to: "api:3001" });
    expect(outcome).not.toBe("holds");
    expect(findings).toContain("3001 fails its health check: ECONNREFUSED");
  });
});

describe("the examples", () => {
  it.each([
    ["checkout/charged-twice", "violated", "at-most-once"],
    ["checkout/charged-once", "holds", ""],
    ["deploy/abrupt", "violated", "request"],
    ["deploy/graceful", "holds", ""],
    ["cache/stale", "violated", "linearizable"],
    ["printing/unpaid", "violated", "is once here and missing there"],
  ])("%s: %s", async (name, outcome, finding) => {
    const ran = await runFile(`examples/${name}.yaml`);
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringContaining(finding)]);
  });
});

describe("a scenario in TypeScript", () => {
  it("takes steps, final requests and faults of the stub", async () => {
    const scenario = defineScenario({
      name: "typed",
      nodes: [{ name: "pay", program: "http-stub", config: { routes: { "GET /": { json: 1 } } } }],
      workload: [{ kind: "http", target: "https://pay", until: "2s", steps: [{ request: "GET /", expect: [200] }] }],
      faults: [{ ...stubErrors({ share: "50%" }), at: "0s", for: "1s" }],
      finally: [{ request: "GET /", equals: 1 }],
    });
    const { result } = await runScenario(scenario, { seed: "1" });
    expect(result.outcome).toBe("holds");
    expect(result.summary[0]?.value).toMatch(/^\d+ × 200, \d × 500;/);
  });
});
