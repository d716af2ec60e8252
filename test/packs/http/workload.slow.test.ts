import { describe, expect, it } from "vitest";
import { runStack, runSteps, server } from "./stack.ts";

const ONE_ROUND = { keys: "until: 10ms" };

describe("steps of the workload http", () => {
  it("send JSON, headers and kept values, at the rate of requests", async () => {
    const { lines, operations, outcome, result } = await runSteps(
      `console.log(q.method, q.url, q.headers["x-id"], body); s.end(JSON.stringify({ items: [{ id: "a/é" + n, size: 7 }] }));`,
      `{ request: POST /orders, json: { n: "{n}", t: "é 5s {{x}}", c: { between: [2, 2] }, i: { oneOf: [tea] } },
         keep: { order: "json.items[0].id", size: json.items.0.size } },
       { request: "PUT /orders/{order}", headers: { X-Id: "c{client}" }, json: ["{size}"] }`,
    );
    expect(lines.slice(0, 2)).toEqual([
      'POST /orders undefined {"c":2,"i":"tea","n":1,"t":"é 5s {x}"}',
      "PUT /orders/a%2F%C3%A91 c1 [7]",
    ]);
    expect([outcome, operations.length]).toEqual(["holds", 10]);
    expect(operations[0]).toMatchObject({ outcome: "ok", status: 200, latencyMs: expect.any(Number) as number });
    expect(result.summary[0]?.value).toMatch(/^5 × 200; median \d+ ms/);
  });

  it("repeat the same request after a 5xx or no answer, and judge the last attempt", async () => {
    const { lines, operations, outcome } = await runSteps(
      `console.log(q.headers.key, body); if (n === 1) q.socket.destroy(); else setTimeout(() => s.writeHead(n === 3 ? 503 : 200).end(), n === 2 ? 2000 : 0);`,
      `{ request: POST /pay, headers: { key: "{uuid}" }, json: { between: [1, 99999] }, retries: 3, timeout: 1s, expect: 2xx }`,
      ONE_ROUND,
    );
    expect([outcome, lines.length, new Set(lines).size]).toEqual(["holds", 4, 1]);
    expect(operations.map(({ status, error }) => status ?? error)).toEqual([
      "connection closed",
      "timeout after 1s",
      503,
      200,
    ]);
  });

  it("keep cookies through redirects, and read chunked and compressed bodies", async () => {
    const { lines, outcome } = await runSteps(
      `console.log(q.method, q.url, q.headers.cookie);
       const zlib = require("node:zlib");
       const pack = { gzip: zlib.gzipSync, br: zlib.brotliCompressSync, deflate: zlib.deflateSync }[q.url.slice(1)];
       if (q.url === "/login") s.writeHead(302, { location: "/gzip", "set-cookie": ["a=1", "b=2; Path=/br", "c=3; Secure", "d=4; Expires=Thu, 01 Jan 1970 00:00:00 GMT"] }).end();
       else if (q.url === "/out") s.writeHead(302, { location: "/never", "set-cookie": "a=; Max-Age=0" }).end();
       else if (pack === undefined) s.writeHead(302, { location: "https://login.example/" }).end();
       else {
         const bytes = pack(JSON.stringify({ next: q.url === "/gzip" ? "br" : "deflate" }));
         s.writeEarlyHints({ link: "</a>; rel=preload" });
         s.writeHead(200, { "content-encoding": q.url.slice(1) }).write(bytes.subarray(0, 5));
         setTimeout(() => s.end(bytes.subarray(5)), 20);
       }`,
      `{ request: POST /login, keep: { a: json.next } }, { request: "GET /{a}", keep: { b: json.next } },
       { request: "GET /{b}", keep: { c: json.next } }, { request: GET /out, expect: 302 }, { request: HEAD /away }`,
      ONE_ROUND,
    );
    expect(outcome).toBe("holds");
    expect(lines).toEqual([
      "POST /login undefined",
      "GET /gzip a=1",
      "GET /br b=2; a=1",
      "GET /deflate a=1",
      "GET /out a=1",
      "HEAD /away undefined",
    ]);
  });

  it("keep one connection, and lose no request when the server closes it without notice", async () => {
    const kept = await runSteps(`console.log(q.socket.remotePort); s.end();`, "{ request: GET / }");
    expect(new Set(kept.lines).size).toBe(1);
    const { outcome, lines, operations } = await runSteps(
      `console.log(body); s.end(); setTimeout(() => q.socket.destroy(), 1);`,
      `{ request: POST /a, body: "a{n}", expect: 200 }, { request: POST /b, body: "b{n}", expect: 200 }`,
      { rest: "network: { latency: { constant: 2ms } }" },
    );
    expect([outcome, operations.length, lines.length, new Set(lines).size]).toEqual(["holds", 10, 10, 10]);
  });

  it("do not repeat a request that a half-closed connection delivered", async () => {
    const { lines } = await runSteps(
      `console.log(q.url); s.end(); setTimeout(() => q.socket.end(), 1);`,
      "{ request: POST /a }, { request: POST /b }",
      { ...ONE_ROUND, rest: "network: { latency: { constant: 2ms } }" },
    );
    expect(lines).toEqual(["/a", "/b"]);
  });

  it("spread over a group, and avoid a node that refuses connections", async () => {
    const { lines, outcome } = await runStack(
      `nodes: [{ name: api, run: ./api.cjs, count: 2, env: { ID: "{id}" } }]
workload: [{ kind: http, target: "http://api:3000", clients: 2, until: 2s, steps: [{ request: GET / }] }]
faults: [{ kind: kill, node: api1, at: 1050ms, for: 5s }]
checks: [{ never: { request: failed } }]`,
      { "api.cjs": server("console.log(process.env.ID); s.end();") },
    );
    expect([outcome, new Set(lines).size, lines.length]).toEqual(["holds", 2, 20]);
  });
});

describe("verdicts of the workload http", () => {
  const failsFrom = (ms: number, status: number, until = Infinity): string =>
    `s.writeHead(performance.now() > ${ms} && performance.now() < ${until} ? ${status} : 200).end("oops");`;
  const failsAfterPause = (status: number, until = Infinity): string => `
    globalThis.wasPaused ||= performance.now() < 3000 && performance.now() - globalThis.last > 900;
    globalThis.last = performance.now();
    s.writeHead(wasPaused && performance.now() < ${until} ? ${status} : 200).end("oops");`;
  const pause = "faults: [{ kind: pause, node: api, at: 1s, for: 1s }]";
  const step = "{ request: GET /a, expect: 200, timeout: 300ms }";

  it.each([
    ["a 500 without a fault", failsFrom(500, 500), "until: 1s", "", "violated", "GET /a got 500 oops; expected 200"],
    [
      "no answer without a fault",
      "if (n < 3) s.end();",
      "until: 1s",
      "",
      "violated",
      "no answer (timeout after 300ms)",
    ],
    ["a cut body", `s.write("a"); setTimeout(() => s.destroy(), 9);`, "until: 1s", "", "violated", "broken response"],
    ["endless redirects", `s.writeHead(307, { location: "/" }).end();`, "until: 1s", "", "violated", "20 redirects"],
    ["a 404 during a fault", failsFrom(1_500, 404), "until: 3s", pause, "violated", "got 404"],
    ["timeouts and 5xx around a fault", failsAfterPause(503, 4_000), "until: 5s", pause, "holds", ""],
    [
      "5xx that outlast the settling",
      failsFrom(1_000, 503),
      "until: 5s, settle: 2s",
      pause,
      "violated",
      "No fault acted",
    ],
    [
      "a 500 after a pause that ended in an answer",
      failsFrom(1_000, 500),
      "until: 5s",
      pause.replace("for: 1s", "for: 200ms"),
      "violated",
      "No fault broke",
    ],
    ["5xx that need no fault", failsFrom(1_000, 503, 4_000), "until: 5s", pause, "violated", "has the same error"],
    [
      "5xx from a fault to the end",
      failsAfterPause(503),
      "until: 5s, rate: 2/s",
      pause,
      "violated",
      "into a longer run",
    ],
  ])("judge %s", async (_, handler, keys, rest, outcome, finding) => {
    const ran = await runSteps(handler, step, { keys, rest });
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringContaining(finding)]);
  });

  it("take no status for a violation without expect, and end the round of a failed step", async () => {
    const { outcome, lines } = await runSteps(
      `console.log(q.url); s.writeHead(n === 1 ? 500 : 200).end();`,
      "{ request: GET /a }, { request: GET /b }",
    );
    expect([outcome, ...lines.slice(0, 3)]).toEqual(["holds", "/a", "/a", "/b"]);
  });

  it.each([
    ["{ request: GET /typo }", '"GET /typo" never succeeded: the last request got 404'],
    ["{ request: GET /a, keep: { id: json.di } }", 'has no json.di: 200 {"id":1}'],
    ["{ request: GET /a, as: { read: k, value: json.di } }", "never read a value"],
    [`{ request: "GET http://api{client}x/" }`, "ENOTFOUND api1x"],
    [`{ request: "GET http://api:3001/", expect: 200 }`, "api:3001 refuses connections"],
  ])("leave a run with %s undecided", async (steps, reason) => {
    const ran = await runSteps(`s.writeHead(q.url === "/a" ? 200 : 404).end('{"id":1}');`, steps);
    expect([ran.outcome, ran.findings]).toEqual(["inconclusive", expect.stringContaining(reason)]);
  });

  it("need a step to succeed for one client only", async () => {
    const ran = await runSteps("s.writeHead(n === 1 ? 200 : 409).end();", "{ request: POST /claim }", {
      keys: "until: 1s, clients: 3",
    });
    expect(ran.outcome).toBe("holds");
  });
});

describe("a request in finally", () => {
  it.each([
    ["request: GET /a, equals: { status: ok, count: 2 }", "holds", ""],
    ['request: "GET http://api:3000/a", equals: { json.count: 2 }, expect: 200', "holds", ""],
    ["request: GET /missing, expect: 404", "holds", ""],
    ["request: GET /late, within: 5s", "holds", ""],
    ["request: GET /a, equals: { json.count: 0 }", "violated", "json.count to be 0, but it is 2"],
    ["request: GET /a, equals: { count: 2 }", "violated", 'expected {"count":2}'],
    ["request: GET /missing", "violated", "expected a status below 400"],
  ])("{ %s } gives %s", async (entry, outcome, finding) => {
    const ran = await runSteps(
      `s.writeHead(q.url === "/a" || (q.url === "/late" && n > 3) ? 200 : 404).end('{"count":2,"status":"ok"}');`,
      "{ request: GET /a }",
      { ...ONE_ROUND, rest: `finally: [{ ${entry} }]` },
    );
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringContaining(finding)]);
  });
});

describe("mistakes in steps", () => {
  it("refuse a final request without any host", async () => {
    const run = runStack("nodes: [{ name: api, program: http-stub }]\nfinally: [{ request: GET / }]");
    await expect(run).rejects.toThrow(/case\.yaml:3:.*names no host/);
  });

  it.each([
    ["{ reqest: GET / }", 'Did you mean "request"'],
    ["{ request: /orders }", "a method and a path"],
    ["{ request: PSOT /orders }", "did you mean POST"],
    ["{ request: GET orders }", 'begins with "/"'],
    ['{ request: "GET http://apu/" }', 'Did you mean "api"'],
    ["{ request: GET /orders/:id }", "names in braces"],
    ['{ request: "GET /{order}", keep: { order: json.id } }', "in place of {order}"],
    ['{ request: POST /, json: { id: "{uid}" } }', "did you mean {uuid}"],
    ["{ request: POST /, json: { id: {n} } }", '"{n}" in quotes'],
    ["{ request: POST /, json: { a: { oneof: [1] } } }", '"oneOf" in place of'],
    ["{ request: POST /, json: { a: { between: [3, 1] } } }", "two whole numbers"],
    ["{ request: GET /, keep: { id: body.id } }", "a path, such as json.id"],
    ["{ request: GET /, timeout: 5 }", "has no unit"],
    ["{ request: GET /, expect: ok }", "a status"],
    ["{ request: GET /, as: { value: json } }", "either read or write"],
    ["{ request: PUT /, json: { a: 1 }, as: { write: k, value: json.b } }", "that the json of this step has"],
    ["{ request: PUT /, as: { write: k, value: { between: [1, 9] } } }", "a second draw"],
  ])("refuse %s with file and line", async (step, hint) => {
    const yaml = `nodes: [{ name: api, program: http-stub }]\nworkload:\n  - kind: http\n    target: http://api\n    steps:\n      - ${step}`;
    const message = await runStack(yaml).then(() => "", String);
    expect(message).toContain(hint);
    expect(message).toContain("case.yaml:7:");
  });
});
