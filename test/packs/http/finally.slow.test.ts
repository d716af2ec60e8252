import { describe, expect, it } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { shrink } from "../../../src/search/shrink/shrink.ts";
import { findDifference } from "../../../src/lab/stack/final-rows.ts";
import { runStack, runSteps, server } from "./stack.ts";

describe("a final request", () => {
  const ITEMS = `console.log(q.url, q.headers.cookie); s.setHeader("set-cookie", "a=" + n + "; Path=/");
    s.writeHead(q.url === "/lost/k1" ? 404 : 200).end(JSON.stringify({ id: n, url: q.url }));`;

  it.each([
    ['request: "GET /{key}", equals: { json.url: "/{key}" }', "holds", ["/k0", "/k1", "/k2"], ""],
    ['request: "GET /lost/{key}"', "violated", ["/lost/k0", "/lost/k1"], "GET /lost/k1 got 404"],
  ])("{ %s } is sent for each key", async (entry, outcome, paths, finding) => {
    const ran = await runSteps(ITEMS, "{ request: GET / }", {
      keys: "keys: 3, rounds: 1",
      rest: `finally: [{ ${entry} }]`,
    });
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringContaining(finding)]);
    expect(ran.lines.slice(1).map((line) => line.split(" ")[0])).toEqual(paths);
  });

  it("has the names and users of setup", async () => {
    const { lines } = await runSteps(ITEMS, "{ request: GET / }", {
      keys: `keys: 2, rounds: 1, setup: [{ request: "POST /{key}", user: "{key}", keep: { id: json.id } }]`,
      rest: `finally: [{ request: "GET /{id}", user: "{key}" }]`,
    });
    expect(lines.slice(-2)).toEqual(["/1 a=1", "/2 a=2"]);
  });

  it("is not judged after a setup that failed", async () => {
    const keys = "setup: [{ request: GET /lost/k1 }]";
    const ran = await runSteps(ITEMS, "{ request: GET / }", { keys, rest: "finally: [{ request: GET /, equals: 1 }]" });
    expect([ran.outcome, ran.lines.length]).toEqual(["inconclusive", 1]);
  });

  it("that counts requests keeps them all when a failure is shrunk", async () => {
    const input: ScenarioInput = {
      name: "counted",
      nodes: [{ name: "api", program: "http-stub" }],
      workload: [{ kind: "http", target: "http://api", rounds: 5, steps: [{ request: "POST /" }] }],
      faults: [{ kind: "kill", node: "api", at: "100ms" }],
      finally: [{ request: "GET /count", equals: 5 }],
    };
    const target = { fingerprint: "count", time: 31_000_000 };
    const attempt = ({ faults = [], workload = [] }: ScenarioInput) =>
      Promise.resolve(faults.length > 0 || workload[0]?.until !== undefined ? target : ("passes" as const));
    const shrunk = (await shrink({ input, target, attempt })).input;
    expect([shrunk.faults?.length, shrunk.workload]).toEqual([1, input.workload]);
  });

  it("cannot use a name of a round", async () => {
    const run = runSteps(ITEMS, "{ request: GET /, keep: { id: json.id } }", {
      rest: `finally: [{ request: "GET /{id}" }]`,
    });
    await expect(run).rejects.toThrow("in place of {id}");
  });
});

describe("sameAs", () => {
  /** Stores three orders, and charges each as often as `times` says, after `delayMs`. */
  const run = (finals: string, { times = "1", delayMs = 0 } = {}) =>
    runStack(
      `nodes:
  - { name: api, run: ./api.cjs }
  - { name: pay, program: http-stub, config: { routes: { "POST /charges/:shop": {}, POST /refunds: {} } } }
workload: [{ kind: http, target: "http://api:3000", rounds: 3, steps: [{ request: POST /orders }] }]
finally: [${finals}]`,
      {
        "api.cjs": server(`state.orders ??= [];
          if (q.method === "GET") return s.end(JSON.stringify({ orders: state.orders }));
          state.orders.unshift({ id: n, total: 10.5 });
          const body2 = new URLSearchParams({ order: n, amount: "10.50" });
          for (let i = 0; i < (${times}); i++) setTimeout(() => fetch("http://pay/charges/a", { method: "POST", body: body2 }), ${delayMs});
          s.end();`),
        "list.cjs": `for (const id of [3, 1, 2]) console.log(JSON.stringify([id, 10.5]));`,
      },
    );
  const charges = (more = "") =>
    `{ name: paid, received: "POST /charges/:shop", value: [form.order, form.amount], ${more} }`;
  const orders = (more = "") =>
    `{ request: GET /orders, value: ["json.orders[].id", "json.orders[].total"], sameAs: paid, ${more} }`;

  it.each([
    ["each once", "1", "", "holds", ""],
    ["one twice", "n === 2 ? 2 : 1", "", "violated", "(2, 10.5) is once here and twice there"],
    ["one twice, counted once", "n === 2 ? 2 : 1", "distinct: true", "holds", ""],
    ["one lost and one twice", "n - 1", "", "violated", "(1, 10.5) is once here and missing there"],
  ])("compares a stub's requests with an answer: %s", async (_, times, more, outcome, finding) => {
    const ran = await run(`${charges(more)}, ${orders()}`, { times });
    expect([ran.outcome, ran.findings]).toEqual([outcome, expect.stringContaining(finding)]);
  });

  it("takes the lines of a script as rows", async () => {
    const finals = `${charges()}, { run: ./list.cjs, sameAs: paid }`;
    expect([(await run(finals)).outcome, (await run(finals, { times: "2" })).outcome]).toEqual(["holds", "violated"]);
  });

  it("reads both sides again within its time", async () => {
    const late = async (more: string) => (await run(`${charges()}, ${orders(more)}`, { delayMs: 35_000 })).outcome;
    expect([await late(""), await late("within: 10s")]).toEqual(["violated", "holds"]);
  });

  it.each([
    ['received: "POST /charges/:shop", equals: 3', "holds"],
    ['received: "POST /charges/:shop", value: shop, distinct: true, equals: 1', "holds"],
    ["received: POST /refunds, equals: 1", "violated"],
  ])("counts with { %s }", async (entry, outcome) => expect((await run(`{ ${entry} }`)).outcome).toBe(outcome));

  it("tells null from its text, and large integers apart", () => {
    expect(findDifference([[null]], [["null"]], "x")).toBeDefined();
    expect(findDifference([[{ $number: "9007199254740993" }]], [["9007199254740992"]], "x")).toBeDefined();
    expect(
      findDifference([[{ $number: "9007199254740993" }, 100]], [["9007199254740993", "100.0"]], "x"),
    ).toBeUndefined();
  });

  it.each([
    ["{ received: POST /charges }", "POST /charges/:shop, POST /refunds"],
    ["{ received: POST /refunds, value: order }", "paths, such as json.order"],
    [`${charges()}, { request: GET /, sameAs: payd }`, 'Did you mean "paid"'],
    [`${charges()}, ${charges()}`, "unique names"],
  ])("refuses %s", async (finals, hint) => {
    await expect(run(finals)).rejects.toThrow(hint);
  });
});
