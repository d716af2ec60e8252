import { describe, expect, it } from "vitest";
import { runSteps } from "./stack.ts";

const ECHO = `console.log(q.url, q.headers.cookie ?? "-");
const [, name] = /^\\/login\\/(.*)/.exec(q.url) ?? [];
if (name) s.setHeader("set-cookie", "sid=" + name + "; Path=/");
if (q.url === "/logout") s.setHeader("set-cookie", "sid=; Max-Age=0");
setTimeout(() => s.writeHead(q.url === "/bad" ? 403 : 200).end(JSON.stringify({ id: n })), q.url === "/slow" ? 3000 : 0);`;

describe("setup of the workload http", () => {
  it("runs once, and gives all clients its names and the cookies of its users", async () => {
    const setup = `setup: [{ request: POST /login/ann, user: ann, keep: { id: json.id } }, { request: POST /login/bob, user: bob }]`;
    const { lines, outcome } = await runSteps(
      ECHO,
      `{ request: "GET /{client}/{id}", user: ann }, { request: GET /b, user: bob }, { request: GET /none }, { request: POST /logout, user: ann }`,
      { keys: `${setup}, clients: 2, rounds: 1` },
    );
    const round = (client: number) => [`/${client}/1 sid=ann`, "/b sid=bob", "/none -", "/logout sid=ann"];
    expect([outcome, ...lines]).toEqual(["holds", "/login/ann -", "/login/bob -", ...round(1), ...round(2)]);
  });

  it("sends a step once for each key, and keeps its names for that key", async () => {
    const setup = `setup: [{ request: "POST /login/{key}", user: "{key}", keep: { id: json.id } }, { request: "PUT /{id}" }, { request: GET /once }]`;
    const { lines } = await runSteps(ECHO, `{ request: "GET /{key}/{id}", user: "{key}" }`, {
      keys: `${setup}, keys: 2, rounds: 12`,
    });
    expect(lines.slice(0, 5)).toEqual(["/login/k0 -", "/login/k1 -", "/1 -", "/2 -", "/once -"]);
    expect(new Set(lines.slice(5))).toEqual(new Set(["/k0/1 sid=k0", "/k1/2 sid=k1"]));
  });

  it("does not count towards until", async () => {
    const { lines } = await runSteps(ECHO, "{ request: GET /a }", {
      keys: "setup: [{ request: GET /slow }], clients: 2, until: 1s",
      rest: "finally: [{ request: GET /end, wait: 0s }]",
    });
    expect(lines).toEqual(["/slow -", ...Array<string>(10).fill("/a -"), "/end -"]);
  });

  it("waits for a port that opens late", async () => {
    const more = `server.close(); require("node:net").createServer().listen(9); setTimeout(() => server.listen(3000), 900);`;
    const keys = "setup: [{ request: GET /first, expect: 200 }], rounds: 1";
    expect((await runSteps(ECHO, "{ request: GET /a }", { keys, more })).lines).toEqual(["/first -", "/a -"]);
    expect((await runSteps(ECHO, "{ request: GET /a }", { keys: "rounds: 1", more })).lines).toEqual(["/a -"]);
  });

  it.each([
    ["{ request: GET /bad }", "inconclusive", '"GET /bad" never succeeded: the last request got 403'],
    ["{ request: GET /bad, expect: 200 }", "violated", "GET /bad got 403"],
    ['{ request: "GET http://api:1/" }', "inconclusive", "api:1 refuses connections"],
  ])("begins no round after the failed step %s", async (step, outcome, finding) => {
    const ran = await runSteps(ECHO, "{ request: GET /a }", { keys: `setup: [${step}], clients: 2` });
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringContaining(finding)]);
    expect(ran.lines).not.toContain("/a -");
  });

  it.each([
    ['setup: [{ request: "GET /{n}" }]', "{ request: GET / }", /setup\[0\]\.request.*in place of \{n\}/s],
    ["setup: [{ request: GET /, keep: { token: text } }]", '{ request: "GET /{tokn}" }', /did you mean \{token\}/],
    ['setup: [{ request: "GET http://apu/" }]', "{ request: GET / }", /Did you mean "api"/],
    ["rounds: 0", "{ request: GET / }", /rounds/],
  ])("refuses %s with %s", async (keys, step, message) => {
    await expect(runSteps(ECHO, step, { keys })).rejects.toThrow(message);
  });
});

describe("the amount of work", () => {
  it("is a number of rounds for each client, however long they take", async () => {
    const { lines, outcome, result } = await runSteps(ECHO, '{ request: "GET /{n}" }', {
      keys: "clients: 2, rounds: 15, rate: 1/s",
    });
    expect([outcome, new Set(lines).size, result.notes ?? []]).toEqual(["holds", 30, []]);
  });

  it("ends the run early", async () => {
    const { result } = await runSteps(ECHO, "{ request: GET /a }", { keys: "rounds: 1" });
    expect(result.endTime).toBeLessThan(31_000_000);
  });

  it.each([
    ["rounds: 5, until: 250ms", "/a", 3, "ended after 3 of its 5 rounds"],
    ["clients: 2, rate: 50/s, until: 9s", "/slow", 6, /reached 0\.67\/s of its rate of 50\/s.*"clients: 15\d"/],
    ["clients: 160, rate: 50/s, until: 9s", "/slow", 450, /^$/],
    ["rate: 0.5/s, until: 9s", "/a", 5, /^$/],
  ])("is reported if it falls short: %s", async (keys, path, count, note) => {
    const { lines, result } = await runSteps(ECHO, `{ request: GET ${path} }`, { keys });
    expect(lines).toHaveLength(count);
    expect((result.notes ?? []).join("\n")).toMatch(note);
  });

  it("is not reported if a fault held the clients up", async () => {
    const rest = "faults: [{ kind: pause, node: api, at: 1s, for: 3s }]";
    const { result } = await runSteps(ECHO, "{ request: GET /a }", { keys: "until: 5s", rest });
    expect(result.notes ?? []).toEqual([]);
  });
});

describe("a single round", () => {
  // Its data serves only the first round.
  const slow = `setTimeout(() => s.writeHead(q.url === "/a/1" ? 200 : 409).end(), 2000);`;
  const rest = "faults: [{ kind: kill, node: api, at: 1s, for: 1s }]";

  it.each([
    [false, "inconclusive"],
    [true, "holds"],
  ])("that a fault ends, with mayEndEarly: %s, is %s", async (mayEndEarly, expected) => {
    const keys = `clients: 1, rounds: 1, mayEndEarly: ${mayEndEarly}`;
    const { outcome } = await runSteps(slow, '{ request: "GET /a/{n}", expect: 200 }, { request: GET /b }', {
      keys,
      rest,
    });
    expect(outcome).toBe(expected);
  });

  it("that fails without a fault is not decided, even with mayEndEarly", async () => {
    const keys = "clients: 1, rounds: 1, mayEndEarly: true";
    expect((await runSteps("s.writeHead(500).end();", "{ request: GET /a }", { keys })).outcome).toBe("inconclusive");
  });

  it("can sign a token with a kept value", async () => {
    const token = `{ signedJwt: { prefix: "Bearer ", key: k, claims: { sub: "{id}" } } }`;
    const steps = `{ request: GET /, keep: { id: json.id } }, { request: GET /, headers: { authorization: ${token} } }`;
    const { lines } = await runSteps(`console.log(q.headers.authorization); s.end('{"id":7}');`, steps, {
      keys: "clients: 1, rounds: 1",
    });
    // As the package jsonwebtoken signs it.
    expect(lines[1]).toBe(
      "Bearer eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9.eyJzdWIiOjd9.JElr6f71nLrKyr3ebUTzOW2HjbbXtZV9sts2yQmLR4s",
    );
  });
});
