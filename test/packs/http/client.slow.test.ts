import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "vitest";
import { decodeText, encodeText } from "../../../src/packs/http/charsets.ts";
import { fillBody } from "../../../src/packs/http/workload/body.ts";
import { CookieJar } from "../../../src/packs/http/workload/cookie-jar.ts";
import { formatExactJson, parseExactJson, toCanonicalText } from "../../../src/data/exact-json.ts";
import { runStack, runSteps, server } from "./stack.ts";

const ONE_ROUND = { keys: "rounds: 1" };
const AWKWARD = "q+1/x&y= é%20\"\\\n~*'";
const scope = { random: undefined as never, lookUp: () => AWKWARD };

describe("bodies", () => {
  it("encode a form as URLSearchParams does", () => {
    const form = { "a b": "{v}", list: [1, true, null], map: { x: [{ y: 2 }] }, id: { $number: "9007199254740993" } };
    const pairs = `id=9007199254740993&list=1&list=true&list=&${new URLSearchParams({ "map[x][0][y]": "2" }).toString()}`;
    expect(fillBody({ form }, undefined, scope)?.bytes).toBe(
      `${new URLSearchParams({ "a b": AWKWARD }).toString()}&${pairs}`,
    );
  });

  it("encode a multipart form as FormData does, with files last", async () => {
    const file = { filename: 'é"\n.png', type: "image/png", base64: "/wANCg==" };
    const own = fillBody({ multipart: { a: file, 'b"\n': ["{v}", "----faultline-boundary"] } }, undefined, scope)!;
    const data = new FormData();
    for (const value of [AWKWARD, "----faultline-boundary"]) data.append('b"\n', value);
    data.append("a", new Blob([Buffer.from(file.base64, "base64")], { type: file.type }), file.filename);
    const real = new Response(data);
    const [ours, theirs] = [own.type, real.headers.get("content-type")!].map((type) => type.split("boundary=")[1]!);
    const bytes = Buffer.from(await real.arrayBuffer()).toString("latin1");
    expect(own.bytes!.trimEnd()).toBe(bytes.replaceAll(theirs!, ours!).trimEnd());
    expect(ours).not.toBe("----faultline-boundary");
  });

  it("keep the order of a list of fields", () => {
    expect(fillBody({ form: [{ z: 1 }, { a: 2 }] }, undefined, scope)?.bytes).toBe("z=1&a=2");
  });

  it("escape values in a text for its Content-Type", () => {
    const fill = (body: string, type: string) =>
      Buffer.from(fillBody({ body }, type, scope)!.bytes!, "latin1").toString();
    expect(new URLSearchParams(fill("a={v}&b=1", "application/x-www-form-urlencoded")).get("a")).toBe(AWKWARD);
    expect(JSON.parse(fill('{"a\\"":"<{v}>"}', "application/problem+json; x=1"))).toEqual({ 'a"': `<${AWKWARD}>` });
    expect([fill("{v}", "application/json"), fill("a={v}", "text/plain")]).toEqual([AWKWARD, `a=${AWKWARD}`]);
  });

  it("reach a server with kept values", async () => {
    const { lines, outcome } = await runSteps(
      `if (n === 1) return s.end("code=q%2B1%26");
       new Response(body, { headers: { "content-type": q.headers["content-type"] } }).formData()
         .then(async (form) => { console.log(form.get("csrf"), await form.get("f")?.text()); s.end(); });`,
      `{ request: GET /, keep: { token: form.code } }, { request: POST /, form: { csrf: "{token}" } },
       { request: POST /, multipart: { csrf: "{token}", f: { filename: a.txt, content: "é{n}" } } }`,
      ONE_ROUND,
    );
    expect([outcome, ...lines]).toEqual(["holds", "q+1& undefined", "q+1& é1"]);
  });

  it.each([
    ["form: { a: 1 }, json: 1", "json or form, not both"],
    ['form: { a: "{x}" }', "in place of {x}"],
    ["form: a=1", "values by their names"],
    ["multipart: { a: 1 }, headers: { Content-Type: multipart/form-data }", "sets it with its boundary"],
    ["multipart: { a: { filename: a, path: ./a } }", "files such as"],
    ['multipart: { a: { filename: a, base64: "no!" } }', "files such as"],
  ])("refuse %s", async (keys, hint) => {
    await expect(runSteps("s.end();", `{ request: POST /, ${keys} }`)).rejects.toThrow(hint);
  });
});

describe("numbers that a double would round", () => {
  it.each([
    "9007199254740993",
    "-1234567890123456789",
    "1.123456789012345678",
    `1${"0".repeat(400)}`,
    "0.30000000000000004",
  ])("keep the digits of %s", (digits) => {
    const text = `{"a":[${digits}],"b":"\\"${digits}","c":"{\\"$number\\":\\"1\\"}"}`;
    expect(formatExactJson(parseExactJson(text))).toBe(text);
  });

  it("differ as integers, and are equal as doubles if they have a fraction", () => {
    const canonical = (text: string) => toCanonicalText(parseExactJson(text));
    expect(canonical("9007199254740993")).not.toBe(canonical("9007199254740992"));
    expect(canonical("9007199254740993.00")).toBe(canonical("9007199254740993"));
    expect(canonical("0.10000000000000001")).toBe("0.1");
  });

  it("pass through paths, headers, bodies, YAML and stubs", async () => {
    const { lines, outcome } = await runStack(
      `nodes:
  - { name: api, run: ./api.cjs }
  - { name: ids, program: http-stub, config: { routes: { POST /: { json: { own: 1234567890123456789, echo: "{json.a}" } } } } }
workload:
  - kind: http
    target: http://api:3000
    rounds: 1
    steps:
      - { request: "POST http://ids/", json: { a: 9007199254740993 }, keep: { own: json.own, echo: json.echo } }
      - { request: "PUT /{own}", headers: { id: &id 0x20000000000001 }, json: { 9007199254740995: ["{echo}", "n{echo}", *id] } }
      - { request: PUT /form, form: { a: "{own}", b: -9007199254740993 } }`,
      { "api.cjs": server("console.log(q.url, q.headers.id, body); s.end();") },
    );
    expect([outcome, ...lines]).toEqual([
      "holds",
      '/1234567890123456789 9007199254740993 {"9007199254740995":[9007199254740993,"n9007199254740993",9007199254740993]}',
      "/form undefined a=1234567890123456789&b=-9007199254740993",
    ]);
  });

  it.each([
    ["{ json.id: 9007199254740993 }", "holds"],
    ["{ id: 9007199254740993 }", "holds"],
    ["{ json.id: 9007199254740992 }", "violated"],
  ])("compare with equals: %s", async (equals, outcome) => {
    const rest = `finally: [{ request: GET /, equals: ${equals} }]`;
    const ran = await runSteps(`s.end('{"id":9007199254740993}');`, "{ request: GET / }", { ...ONE_ROUND, rest });
    expect(ran.outcome).toBe(outcome);
  });

  it.each([
    [`'"9007199254740993"'`, "holds"],
    ["'9007199254740992'", "violated"],
  ])("are told apart in a history whose read returns %s", async (answer, outcome) => {
    const steps = `{ request: PUT /, json: 9007199254740993, as: { write: k, value: json } }, { request: GET /, as: { read: k, value: json } }`;
    const ran = await runSteps(`s.end(${answer});`, steps, { ...ONE_ROUND, rest: "checks: [linearizable]" });
    expect(ran.outcome).toBe(outcome);
  });
});

describe("redirects", () => {
  it("change method, headers and URL as for fetch", async () => {
    const handler = `const status = Number(q.url.slice(1));
      if (status) s.writeHead(status, { location: Buffer.from("/to/é ?a=é#b").toString("latin1") }).end();
      else { console.log([q.method, q.url, q.headers["content-type"], q.headers["content-language"], q.headers.authorization, body].join()); s.end(); }`;
    const cases = [301, 302, 303, 307, 308].flatMap((status) =>
      ["POST", "PUT", "DELETE"].map((method) => ({ status, method })),
    );
    const headers = { "content-type": "a/b", "content-language": "en", authorization: "x" };
    const steps = cases.map(({ status, method }) =>
      JSON.stringify({ request: `${method} /${status}`, headers, body: "b" }),
    );
    const expected: string[] = [];
    // eslint-disable-next-line @typescript-eslint/no-implied-eval -- Both servers run one text.
    const handle = new Function("q", "s", "body", "console", handler) as (...given: unknown[]) => void;
    const listener: RequestListener = (q, s) => {
      let body = "";
      q.on("data", (data) => (body += String(data))).on("end", () =>
        handle(q, s, body, { log: (line: string) => expected.push(line) }),
      );
    };
    const real = createServer(listener);
    await new Promise<void>((resolve) => real.listen(0, "127.0.0.1", resolve));
    const base = `http://127.0.0.1:${(real.address() as AddressInfo).port}`;
    for (const { status, method } of cases)
      await (await fetch(`${base}/${status}`, { method, headers, body: "b" })).text();
    real.close().closeAllConnections();
    expect(expected).toHaveLength(cases.length);
    expect((await runSteps(handler, steps.join(), ONE_ROUND)).lines).toEqual(expected);
  });

  it.each([
    ["ends late", "setTimeout(() => { state.isIn = true; s.end(); console.log('stored', s.destroyed); }, 500);", 401],
    ["is cut", "state.isIn = true; setTimeout(() => s.destroy(), 0);", 200],
    ["never ends", "state.isIn = true;", 200],
  ])("are followed at the head of a response that %s", async (_, rest, status) => {
    const { operations, lines } = await runSteps(
      `if (q.url === "/home") return s.writeHead(state.isIn && q.headers.cookie ? 200 : 401).end();
       s.writeHead(303, { location: "/home", "set-cookie": "a=1" }).write("See"); ${rest}`,
      "{ request: POST /login }",
      { keys: "rate: 1/s, until: 1s" },
    );
    expect(operations.map((one) => one["status"])).toEqual([status]);
    expect(lines).not.toContain("stored true");
  });

  it("do not take a kept value for a step up in the path", async () => {
    const steps = `{ request: GET /, keep: { a: text } }, { request: "DELETE /files/{a}/x?q={a}" }`;
    const { lines } = await runSteps(`console.log(q.url); s.end("..");`, steps, ONE_ROUND);
    expect(lines[1]).toBe("/files/%2E%2E/x?q=%2E%2E");
  });
});

describe("cookies", () => {
  const NOW = Date.UTC(2030, 0, 1);
  const sent = (lines: string[], given?: string): string => {
    const jar = new CookieJar();
    const url = new URL("http://a.api/x/y");
    jar.store(
      url,
      lines.map((line) => ["set-cookie", line] as const),
      NOW,
    );
    return jar.format(url, NOW, given);
  };

  it.each([
    ...[
      "Thu Jan  1 00:00:01 1970",
      "Thu, 01 Jan 1970 00:00:00 +0000",
      "Thursday, 01-Jan-70 00:00:01 GMT",
      "1 JANUARY 29 0:0:0",
    ].map((date) => [`a=1; Expires=${date}`, ""]),
    ...[
      "01-Jan-69 00:00:00",
      "30 Feb 2001 00:00:00",
      "1 Jan 1600 00:00:00",
      "1 Jan 2001",
      "1 Jan 2001 24:00:00",
      "0",
    ].map((date) => [`a=1; Expires=${date}`, "a=1"]),
    ["a=1; Expires=1 Jan 2001 00:00:00; Expires=never", ""],
    ["a=1; Max-Age=9; Expires=1 Jan 2001 00:00:00", "a=1"],
    ["a=1; Max-Age=-1; Max-Age=x", ""],
    ["novalue", ""],
    ["novalue; Path=/", ""],
    ["=1", ""],
    ["a=", "a="],
    [' a = "b=c" ', 'a="b=c"'],
    ["a=\xc3\xa0", "a=\xc3\xa0"],
    ["a=1; Domain=other; Domain=", ""],
    ["a=1; domain=.API", "a=1"],
    ["a=1; Path=/x/yz", ""],
    ["a=1; Path=/z; Path=z", "a=1"],
  ])("after %j are %j", (line, expected) => expect(sent([line])).toBe(expected));

  it("are ordered by path and age, and give way to those of the step", () => {
    expect(sent(["a=1; Path=/", "b=1", "c=1", "b=2"])).toBe("b=2; c=1; a=1");
    expect(sent(["a=1", "b=1"], "a=2")).toBe("a=2; b=1");
  });

  it("that are Secure get a note over http", async () => {
    const { result } = await runSteps(`s.setHeader("set-cookie", "sid=1; Secure").end();`, "{ request: GET / }");
    expect(result.notes).toEqual([expect.stringContaining('the cookie "sid" as Secure')]);
  });
});

describe("character sets", () => {
  it.each([
    ["e980", "text/plain; charset=iso-8859-1", "é€"],
    ["e9", 'text/html;CHARSET="Latin1"', "é"],
    ["e4e0", "text/plain; charset=windows-1251", "да"],
    ["e900", "text/plain; charset=utf-16le", "é"],
    ["c3a9", "text/plain; charset=unknown", "é"],
  ])("read and write %s in %s", (hex, type, text) => {
    expect(decodeText(Buffer.from(hex, "hex"), type)).toBe(text);
    expect(encodeText(text, type)).toBe(Buffer.from(hex, "hex").toString("latin1"));
  });

  it("follow a byte order mark, and write no character that they lack", () => {
    expect(decodeText(Buffer.from("feff00e9", "hex"), "text/plain; charset=latin1")).toBe("é");
    expect(encodeText("да", "text/plain; charset=latin1")).toBeUndefined();
  });

  it("apply to kept text, JSON and headers", async () => {
    const { lines } = await runSteps(
      `console.log(q.url); s.writeHead(200, { "content-type": "a/b; charset=iso-8859-1", v: "é" }).end(Buffer.from('"é"', n === 1 ? "latin1" : "utf8"));`,
      `{ request: GET /, keep: { a: text, b: json, c: headers.v } }, { request: GET /, keep: { d: json } }, { request: "GET /{a}{b}{c}{d}" }`,
      ONE_ROUND,
    );
    expect(decodeURIComponent(lines[2]!)).toBe('/"é"ééé');
  });
});

describe("a step with until", () => {
  const JOB = `const isDone = performance.now() > 3000 && q.url !== "/never";
    s.writeHead(q.url === "/gone" ? 404 : n === 2 ? 503 : isDone ? 200 : 202).end(JSON.stringify({ state: isDone ? "done" : "busy", n }));`;

  it.each([
    ["request: GET /, until: 200", "holds", ""],
    ["request: GET /, until: { json.state: done }, expect: 2xx", "holds", ""],
    ["request: GET /gone, until: [404, 410]", "holds", ""],
    ["request: GET /, until: 200, within: 1s", "violated", /still got 202 .* after 1s .* expected 200/],
    ["request: GET /never, until: { json.state: done }", "violated", 'json.state to be "done", but it is "busy"'],
    ["request: GET /gone, until: 200, expect: 202", "violated", "GET /gone got 404"],
  ])("{ %s } gives %s", async (step, outcome, finding) => {
    const ran = await runSteps(JOB, `{ ${step} }`, ONE_ROUND);
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringMatching(finding)]);
  });

  it("counts an answer that it waits beyond as no failed operation", async () => {
    const { operations } = await runSteps(JOB, "{ request: GET /, until: 200 }", ONE_ROUND);
    expect(operations.slice(0, 3).map(({ outcome }) => outcome)).toEqual(["ok", "info", "ok"]);
  });

  it("keeps values of the last answer", async () => {
    const steps = `{ request: GET /, until: 200, keep: { s: json.state } }, { request: "GET /{s}" }`;
    expect((await runSteps(`console.log(q.url); ${JOB}`, steps, ONE_ROUND)).lines.at(-1)).toBe("/done");
  });

  it.each([
    ["/", "holds"],
    ["/never", "violated"],
  ])("gets its whole time again after a fault: %s %s", async (path, outcome) => {
    const rest = "faults: [{ kind: pause, node: api, at: 500ms, for: 2s }]";
    const ran = await runSteps(JOB, `{ request: GET ${path}, until: 200, within: 2s }`, { ...ONE_ROUND, rest });
    expect(ran.outcome).toBe(outcome);
  });

  it.each([
    ["until: 5s", "a status"],
    ["until: { state: done }", "a path"],
    ["within: 5s", "until beside it"],
    ["until: 200, retries: 2", "not both"],
    ["until: 200, within: 5min", "at most 100s"],
  ])("refuses %s", async (keys, hint) => {
    await expect(runSteps(JOB, `{ request: GET /, ${keys} }`)).rejects.toThrow(hint);
  });
});

describe("the balancer", () => {
  const run = (config: string, workload: string, code: string, seed = "1") =>
    runStack(
      `nodes: [{ name: api, run: ./api.cjs }, { name: lb, program: load-balancer, config: { to: "api:3000", ${config} } }]
workload: [{ kind: http, target: "http://lb", ${workload} }]`,
      { "api.cjs": code },
      seed,
    );

  it("drops the headers that Connection names, in both directions", async () => {
    const { lines, findings } = await run(
      "",
      `rounds: 1, steps: [{ request: GET /, headers: { Connection: "keep-alive, X-Hop", x-hop: a, x-end: b }, keep: { a: headers.x-back } }]`,
      server(
        `console.log(q.headers["x-hop"], q.headers["x-end"]); s.writeHead(200, { connection: "x-back", "x-back": "c" }).end();`,
      ),
    );
    expect([lines.at(-1), findings]).toEqual(["undefined b", expect.stringContaining("has no headers.x-back")]);
  });

  it.each([
    ["idle: 60s", 5_000, "violated"],
    ["idle: 60s", 65_000, "holds"],
    ["", 5_000, "holds"],
  ])("with { %s } and a keepAliveTimeout of %d gives %s", async (config, keepAliveMs, outcome) => {
    const { result, findings } = await run(
      config,
      "rate: 10/min, rounds: 20, steps: [{ request: POST /, expect: 200 }]",
      server("s.end();", `server.keepAliveTimeout = ${keepAliveMs};`),
    );
    expect([result.outcome, findings.includes("got 502 api")]).toEqual([outcome, outcome === "violated"]);
    expect((result.notes ?? []).join().includes("keepAliveTimeout")).toBe(config !== "" && keepAliveMs === 5_000);
  });
});
