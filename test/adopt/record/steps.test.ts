import { createHmac } from "node:crypto";
import { describe, expect, it } from "vitest";
import type { Exchange, RecordedEvent } from "../../../src/adopt/record/events.ts";
import { formatSteps } from "../../../src/adopt/record/format-steps.ts";
import { linkSteps } from "../../../src/adopt/record/link-steps.ts";
import type { Keys } from "../../../src/adopt/record/recorded-step.ts";
import { reduceSteps, STEPS_MAX } from "../../../src/adopt/record/reduce-steps.ts";
import type { StepResult } from "../../../src/adopt/record/replay-steps.ts";
import { SecretFilter } from "../../../src/adopt/record/secrets.ts";
import { settleList } from "../../../src/adopt/record/settle-list.ts";
import { readTimeline } from "../../../src/adopt/record/timeline.ts";

let clock = 0;
const tick = () => ({ start: (clock += 10), end: clock + 5 });

function http(line: string, json?: unknown, answer: unknown = {}, more: Partial<Exchange> = {}): Exchange {
  const [method = "", path = "", status = "200"] = line.split(" ");
  return {
    type: "exchange",
    ...tick(),
    method,
    url: `http://localhost${path}`,
    status: Number(status),
    body: json === undefined ? "" : Buffer.from(JSON.stringify(json)).toString("latin1"),
    answer: JSON.stringify(answer),
    answerHeaders: {},
    cookies: [],
    ...more,
    headers: { "content-type": "application/json", ...more.headers },
  };
}

const sql = (text: string, ...rows: Record<string, string>[]): RecordedEvent => ({
  type: "statement",
  ...tick(),
  sql: text,
  rows,
});
const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

function reduce(...lanes: (readonly RecordedEvent[])[]) {
  const timeline = readTimeline(
    lanes.map((events) => () => events),
    { isService: () => true, ownFiles: [] },
  );
  return reduceSteps(timeline.lanes.map(linkSteps));
}

const toSteps = (...lanes: (readonly RecordedEvent[])[]): Keys[] =>
  formatSteps(reduce(...lanes).groups.flat(), new Map());
const toLines = (steps: readonly Keys[]) => steps.map((step) => step["request"] ?? step["sql"]);

describe("values that flow", () => {
  it("become keep, and what the test typed stays", () => {
    expect(
      toSteps([
        http("POST /users 201", { name: "Änn {x}" }, { user: { id: 2, name: "Änn {x}" }, token: "t0k3n-of-ann" }),
        http("POST /orders 201", { to: 2, count: 2 }, { id: 2, status: "open" }, bearer("t0k3n-of-ann")),
        http("PATCH /orders/2?user_id=2", { status: "open", items: [{ userId: 2 }] }),
      ]),
    ).toEqual([
      {
        request: "POST /users",
        json: { name: "Änn {{x}}" },
        expect: 201,
        keep: { token: "json.token", user: "json.user.id" },
      },
      {
        request: "POST /orders",
        headers: { authorization: "Bearer {token}" },
        json: { to: "{user}", count: 2 },
        expect: 201,
        keep: { order: "json.id" },
      },
      {
        request: "PATCH /orders/{order}?user_id={user}",
        json: { status: "open", items: [{ userId: "{user}" }] },
        expect: 200,
      },
    ]);
  });

  it("come from cookies, headers and rows too", () => {
    const steps = toSteps([
      http("POST /login", { as: "a" }, {}, { cookies: ["sid=1a; Path=/", "csrf=a%2Bb1234"] }),
      http("POST /login", { as: "b" }, {}, { cookies: ["sid=2b"] }),
      http(
        "POST /files 201",
        undefined,
        {},
        { headers: { cookie: "sid=1a", "x-csrf": "a+b1234" }, answerHeaders: { location: "/files/f9" } },
      ),
      http("GET /files/f9 403", undefined, {}, { headers: { cookie: "sid=2b" } }),
      sql("SELECT now()", { now: "2026" }),
      sql("SELECT code FROM invitations", { code: "x7Yz" }),
      http("POST /join/x7Yz"),
    ]);
    expect(steps).toMatchObject([
      { user: "user1", keep: { csrf: "cookies.csrf" } },
      { user: "user2" },
      { user: "user1", headers: { "x-csrf": "{csrf}" }, keep: { file: "headers.location" } },
      { user: "user2", request: "GET {file}", expect: 403 },
      { sql: "SELECT code FROM invitations", keep: { code: "json[0].code" } },
      { request: "POST /join/{code}" },
    ]);
  });

  it("stay within their process, and tests that overlap come one after the other", () => {
    const flow = (name: string, id: number) => [http(`POST /${name} 201`, {}, { id }), http(`DELETE /${name}/${id}`)];
    const a = flow("carts", 1);
    const b = flow("notes", 1);
    const overlapping = [a[0]!, b[0]!, a[1]!, b[1]!].map((event, i) => ({ ...event, start: i, end: i + 1.5 }));
    const apart = ["POST /carts", "DELETE /carts/{cart}", "POST /notes", "DELETE /notes/{note}"];
    expect(toLines(toSteps(overlapping))).toEqual(apart);
    expect(toLines(toSteps([a[0]!], [a[1]!]))).toEqual(["POST /carts", "DELETE /carts/1"]);
  });
});

describe("a long recording", () => {
  it("is reduced to its distinct flows", () => {
    const events = [http("POST /login", {}, { token: "admin-t0ken" })];
    for (let id = 1; events.length < 10_000; id++) {
      const send = (line: string) => events.push(http(line, { note: `n${id}` }, { id }, bearer("admin-t0ken")));
      send("POST /orders 201");
      send(`POST /orders/${id}/${id % 2 === 0 ? "pay" : "cancel"}`);
      send(`POST /orders/${id}/pay 409`);
    }
    expect(toLines(toSteps(events))).toEqual([
      "POST /login",
      "POST /orders",
      "POST /orders/{order}/cancel",
      "POST /orders/{order}/pay",
      "POST /orders",
      "POST /orders/{order2}/pay",
      "POST /orders/{order2}/pay",
    ]);
  });

  it("keeps its writes where the list has to end", () => {
    const reads = Array.from({ length: STEPS_MAX }, (_, i) => http(`GET /a?p${i}=1`));
    const { groups, omitted } = reduce([...reads, http("POST /a")]);
    expect([omitted, groups.flat().at(-1)?.keys]).toEqual([1, { request: "POST /a" }]);
  });
});

describe("tests that clear the database", () => {
  /** A service with unique names, and with one item in stock for each INSERT. */
  const replay = (steps: readonly Keys[]): Promise<StepResult[]> => {
    let names = new Set<unknown>();
    let stock = 0;
    const answer = ({ request, sql: text, json }: Keys): number => {
      if (typeof text === "string") [names, stock] = text.startsWith("TRUNCATE") ? [new Set(), 0] : [names, stock + 1];
      if (request === "POST /users") return names.size < names.add(JSON.stringify(json)).size ? 201 : 409;
      if (request === "POST /broken") return 500;
      return request === "POST /buy" || request === "POST /rent" ? (stock-- > 0 ? 200 : 409) : 200;
    };
    return Promise.resolve(
      steps.map(answer).map((status) => ({ status, answer: `${status}`, problem: undefined, changes: {} })),
    );
  };
  const test = (line: string, token = `t0ken${line.replace(/\W/g, "")}`) => [
    sql("TRUNCATE users, items"),
    sql("INSERT INTO items\n  DEFAULT VALUES -- one"),
    http("POST /users 201", { name: "ann" }, { token }),
    http(line, undefined, { id: 7 }, bearer(token)),
  ];
  const PREPARED = ["INSERT INTO items DEFAULT VALUES", "POST /users"];

  it("share one database and their first steps, as long as they do the same", async () => {
    const { written, differences } = await settleList(
      reduce(["POST /buy", "POST /like", "POST /rent"].flatMap((line) => test(line))).groups,
      replay,
    );
    expect(toLines(written)).toEqual([
      ...PREPARED,
      "POST /buy",
      "POST /like",
      "TRUNCATE users, items",
      ...PREPARED,
      "POST /rent",
    ]);
    expect([written[3]?.["headers"], differences]).toEqual([{ authorization: "Bearer {token}" }, []]);
  });

  it("may roll back in place of that", async () => {
    const events = [sql("TRUNCATE items"), sql("INSERT INTO items DEFAULT VALUES")];
    for (const line of ["POST /buy", "POST /rent"]) {
      const { start } = tick();
      events.push(http(line), { type: "undone", start, end: tick().end });
    }
    const { written } = await settleList(reduce(events).groups, replay);
    expect(toLines(written)).toEqual([PREPARED[0], "POST /buy", "TRUNCATE items", PREPARED[0], "POST /rent"]);
  });

  it("lose a step that differs even alone, with those that need it", async () => {
    const { written, differences, lost } = await settleList(
      reduce([...test("POST /broken"), http("GET /broken/7")]).groups,
      replay,
    );
    expect([toLines(written).at(-1), lost]).toEqual(["POST /users", 2]);
    expect(differences).toMatchObject([{ text: "was answered 200, but in the simulator 500", removed: 2 }]);
  });
});

describe("secrets", () => {
  const filter = (code = "") =>
    new SecretFilter({
      variables: [
        ["ADMIN_KEY", "k3y-from-env"],
        ["JWT_SECRET", "s1gning-key"],
      ],
      stackNames: new Set(["ADMIN_KEY"]),
      readCode: () => code,
    });

  it("are replaced wherever they stand, and equal ones stay equal", () => {
    const secrets = filter('const password = "from-the-test";');
    const basic = (text: string) => `Basic ${Buffer.from(text).toString("base64")}`;
    const steps = secrets.protect([
      { sql: "INSERT INTO keys (value) VALUES ('t0ken-of-ann')" },
      {
        request: "POST /a?api_key=hunter2&page=2",
        json: { password: "hunter2", newPassword: "from-the-test", card: "sk_live_4eC39HqLyjWDarjtT1" },
      },
      {
        request: "GET /k3y-from-env",
        headers: { authorization: "Bearer t0ken-of-ann", cookie: "sid=abc; kept={token}" },
      },
      { request: "POST /b", headers: { authorization: basic("ann:hunter2") }, body: "<password>hunter2</password>" },
    ]);
    expect(JSON.stringify(steps)).not.toMatch(/hunter2|t0ken-of|sk_live|k3y|abc/);
    expect(steps).toMatchObject([
      { sql: "INSERT INTO keys (value) VALUES ('Not-a-secret-4')" },
      {
        request: "POST /a?api_key=Not-a-secret-1&page=2",
        json: { password: "Not-a-secret-1", newPassword: "from-the-test" },
      },
      {
        request: "GET /Not-a-secret-3",
        headers: { authorization: "Bearer Not-a-secret-4", cookie: "sid=Not-a-secret-5; kept={token}" },
      },
      { headers: { authorization: basic("ann:Not-a-secret-1") } },
    ]);
    expect([...secrets.env]).toEqual([["ADMIN_KEY", "Not-a-secret-3"]]);
  });

  it("sign no token: one that a test made is signed again, with the ids of the replay", () => {
    const content = [{ alg: "HS256" }, { id: 57 }]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    const token = `${content}.${createHmac("sha256", "s1gning-key").update(content).digest("base64url")}`;
    const secrets = filter();
    const [, step] = secrets.protect(
      toSteps([
        sql("INSERT INTO users DEFAULT VALUES RETURNING id", { id: "57" }),
        http("GET /me", undefined, {}, bearer(token)),
      ]),
    );
    const signedJwt = { prefix: "Bearer ", key: "Not-a-secret-1", claims: { id: "{user}" } };
    expect(step).toMatchObject({ headers: { authorization: { signedJwt } } });
    expect([...secrets.env]).toEqual([["JWT_SECRET", "Not-a-secret-1"]]);
  });
});
