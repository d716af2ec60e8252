import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { casesOf } from "../../src/output/results/run-cases.ts";
import { consoleReport } from "../../src/output/console/console-report.ts";
import { runScenario, searchPlans } from "../../src/index.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { renderHtml } from "../../src/report/page/html.ts";
import { findListSurvey } from "../../src/search/strategies/pairs/pair-seeds.ts";
import { mergeSweeps } from "../../src/search/sweep/merge.ts";
import { sweepJson } from "../../src/search/sweep/result.ts";
import { shop, tryPairs } from "./shop.ts";

const FIXED = { env: { FIXED: "1" } };
const order = (name: string) => ({ request: "POST /orders", keep: { [name]: "json.id" } });
const join = (name: string) => ({ request: "POST /join", json: { name }, user: name });
const price = (cents: number) => ({ request: "PUT /price", json: { cents } });
const LISTS = {
  "a lost update": [["POST /likes"], "POST /likes, sent twice at once, leaves data"],
  "the last one": [[{ request: "POST /stock", json: { pieces: 7 } }, "POST /sales"], "POST /sales, sent twice"],
  "another route, aimed at the same object": [
    [
      order("a"),
      { request: "POST /pay", json: { id: "{a}" } },
      order("b"),
      { request: "POST /cancel", json: { id: "{b}" } },
    ],
    "POST /pay and POST /cancel, sent at once",
  ],
  "another user": [
    [join("ann"), join("bob"), { request: "POST /leave", user: "ann" }],
    "POST /leave, sent by two clients",
  ],
  "a stale cache": [[price(1), "GET /price", price(2), "GET /price"], "leave GET /price with a wrong answer"],
  "an effect at a stub": [[{ request: "POST /welcome", json: { to: "ann" } }], "has effects that no order has"],
  "a date that is extended": [["POST /renew"], "POST /renew, sent twice"],
} as const;

const leave = (guard: string) => ({ request: "POST /breaks", json: { guard }, expect: [200, 409] });
const HARDER_LISTS = {
  "a number that looks like a time": [["POST /uploads"], "POST /uploads, sent twice"],
  "a text that looks like a token": [["POST /seats"], "POST /seats, sent twice"],
  "the order of a list in JSON": [["POST /turns"], "POST /turns, sent twice"],
  "the order of a list in Redis": [["POST /rota", "POST /shifts"], "POST /shifts, sent twice"],
  "the last success with the refusal after it": [
    ["POST /posts", leave("a"), leave("b"), leave("c")],
    "POST /breaks, sent by two clients",
  ],
  "a stale fill, where the list has the cache full before the write": [
    [price(1), "GET /price", "POST /codes", "POST /codes", price(2), "GET /price"],
    "leave GET /price with a wrong answer",
  ],
} as const;

describe("serializable", () => {
  it.each(Object.entries(HARDER_LISTS))("finds %s", async (_, [steps, headline]) => {
    expect((await tryPairs(shop(steps))).headlines).toEqual([expect.stringContaining(headline)]);
  });

  it("holds for those lists once the service locks", async () => {
    const steps = Object.values(HARDER_LISTS).flatMap(([own]) => [...own]);
    const { headlines, reports, list } = await tryPairs(shop(steps, FIXED));
    expect(headlines).toEqual([]);
    expect(reports).toContainEqual(expect.objectContaining({ name: "POST /breaks, steps 8 and 9", verdict: "holds" }));
    expect(list.unpaired).toContain("POST /codes");
  });

  it("finds a stale fill in one process, whose requests share their connection to the cache", async () => {
    const motto = (text: string) => ({ request: "PUT /motto", json: { text } });
    const steps = [motto("old"), "GET /motto", motto("new")];
    const { headlines, find } = await tryPairs(shop(steps, { count: 1, hasStore: true }));
    expect(headlines).toEqual([expect.stringContaining("leave GET /motto with a wrong answer")]);
    expect((await find()).input.workload![0]!["steps"]).toContainEqual(
      expect.objectContaining({ after: "api -> store GET motto" }),
    );
  });

  it.each(Object.entries(LISTS))("finds %s", async (_, [steps, headline]) => {
    expect((await tryPairs(shop(steps))).headlines).toEqual([expect.stringContaining(headline)]);
  });

  const all = Object.values(LISTS).flatMap(([steps]) => [...steps]);

  it("holds when a short lock refuses the second request, whatever the ids, times and counters", async () => {
    const { result, reports, list } = await tryPairs(shop(all, FIXED));
    expect(result.failures).toEqual([]);
    expect(reports.filter(({ verdict }) => verdict === "holds").length).toBeGreaterThan(6);
    expect(reports.filter(({ verdict, isFresh }) => verdict === "warning" || isFresh)).toEqual([]);
    expect(list.noise).toContain("order:*.code");
    expect(list.bookkeeping).toContain("views");
  });

  it("holds if a refused request has used up an id, or a part of its rate limit", async () => {
    const { headlines, reports } = await tryPairs(
      shop([{ request: "POST /users", json: { name: "ann" } }, "PUT /profile"], FIXED),
    );
    expect(headlines).toEqual([]);
    expect(reports.map(({ verdict }) => verdict)).toEqual(["holds", "holds"]);
  });

  it("tries a request that is a single command, if the list has no other pair", async () => {
    expect((await tryPairs(shop(["POST /visits"]))).reports).toMatchObject([
      { name: "POST /visits twice", verdict: "holds" },
    ]);
  });

  it("leaves a search in a test undecided, if the list has no pair", async () => {
    await expect(searchPlans(shop(["GET /tickets"], { count: 1 }), { seed: 1, runs: 1 })).rejects.toThrow(
      "the listed rule serializable had nothing to check",
    );
  });

  it("takes other users from the setup", async () => {
    const { headlines } = await tryPairs(
      shop([{ request: "POST /leave", user: "ann" }], { setup: [join("ann"), join("bob")] }),
    );
    expect(headlines).toEqual([expect.stringContaining("POST /leave, sent by two clients")]);
  });

  it("is silenced by the line that its finding prints", async () => {
    const [steps] = LISTS["another route, aimed at the same object"];
    const { comparison, input } = await (await tryPairs(shop(steps))).find();
    const { result } = await runScenario({ ...input, checks: [parse(comparison.silencer)] }, { seed: "1" });
    expect([comparison.places.length, result.exitCode]).toEqual([1, 0]);
  });

  it("holds for a cache that only expires", async () => {
    const { headlines, reports } = await tryPairs(shop(LISTS["a stale cache"][0], { env: { KEEPS_CACHE: "120" } }));
    expect(headlines).toEqual([]);
    expect(reports.map(({ verdict }) => verdict)).toContain("holds");
  });

  it("only warns of a code that is accepted twice", async () => {
    const { headlines, reports } = await tryPairs(shop(["POST /codes", "POST /redeem"]));
    expect(headlines).toEqual([]);
    expect(reports.find(({ verdict }) => verdict === "warning")?.text).toBe(
      "POST /redeem twice: both are accepted, with 200 and 200 at once, but 200 and 410, or 410 and 200 in turn",
    );
  });

  it("uses runs of their own for requests with state in memory", async () => {
    const { headlines, reports } = await tryPairs(
      shop(["POST /tickets", "GET /tickets", "POST /tickets", "GET /tickets"], { count: 1 }),
    );
    expect(headlines).toEqual([expect.stringContaining("leaves GET /tickets with a wrong answer")]);
    expect(reports[0]).toMatchObject({ isFresh: true });
  });

  it("sends both requests to the node that has the session", async () => {
    const steps = [
      { request: "POST /login", keep: { token: "json.token" } },
      { request: "POST /private", json: { token: "{token}" } },
    ];
    const { headlines, list } = await tryPairs(shop(steps));
    expect(list.isSameNode).toBe(true);
    expect(headlines).toEqual([expect.stringContaining("POST /private")]);
  });

  it("reports a crash that needs an overlap, and goes on with the other pairs", async () => {
    const { result } = await tryPairs(shop(["POST /names", "POST /likes"]));
    expect(result.failures.map(({ what }) => what[0])).toEqual(["no-uncaught-exception", "serializable"]);
  });

  it("names the first request that fails in sequence", async () => {
    await expect(findListSurvey(shop(["POST /likes", "POST /redeem", "GET /none"]))).rejects.toThrow(
      "The list fails in sequence at its step 2, POST /redeem: it got 410.",
    );
  });

  it.each(["likes", "POST /likes"])("ignores %s", async (entry) => {
    const checks = [{ serializable: { ignore: [entry, "lieks"] } }];
    const { headlines, list } = await tryPairs(shop(["POST /likes", "POST /renew"], { checks }));
    expect(headlines).toEqual([expect.stringContaining("POST /renew")]);
    expect(list.notes).toEqual([expect.stringContaining('"lieks" under ignore')]);
  });

  it("gives the same result in two shards", async () => {
    const loaded = shop([...all.slice(0, 10), "POST /codes", "POST /redeem", "POST /renew"]);
    const whole = await tryPairs(loaded);
    const parts = [await tryPairs(loaded, "1/2"), await tryPairs(loaded, "2/2")];
    expect(parts.map(({ reports }) => reports.length > 0)).toEqual([true, true]);
    expect(sweepJson(mergeSweeps(parts.map(({ result }) => ({ file: "", result }))))).toBe(sweepJson(whole.result));
  });

  it("is judged first by a search in a test", async () => {
    const { found } = await searchPlans(shop(["POST /likes"]), { seed: 1, runs: 1 });
    expect(found).toMatchObject({ path: "pairs-1", run: { result: { outcome: "violated" } } });
  });

  it("is left to the search by a single run", async () => {
    const { result } = await runScenario(shop(["POST /likes"]), { seed: "1" });
    expect(result).toMatchObject({ exitCode: 0, verdicts: [{ checker: "serializable", verdict: "not-exercised" }] });
  });
});

describe("a finding of serializable", async () => {
  const { input, run, comparison } = await (await tryPairs(shop(["POST /codes", "POST /likes", "POST /likes"]))).find();
  const steps = input.workload![0]!["steps"] as Record<string, unknown>[];

  it("is a scenario with an overlap, without the steps that it does not need", () => {
    expect(steps).toMatchObject([
      { overlap: [{ request: "POST /likes" }, { request: "POST /likes" }], hold: "api -> cache SET likes" },
    ]);
  });

  it("shows the same values in the console, in JUnit and on the page, with the lines", () => {
    expect(comparison.rows.map(({ values }) => values)).toEqual([
      ["200, 200", "200, 200", "200, 200"],
      ["1", "2", "2"],
    ]);
    const junit = casesOf(run.result)
      .flatMap(({ details }) => details)
      .join("\n");
    for (const text of [stripVTControlCharacters(consoleReport(run)), junit]) {
      expect(text).toMatch(/likes +1 +2 +2/);
      expect(text).toMatch(/shop\.mjs:\d+/);
      expect(text).toContain("{ serializable: { ignore: [likes] } }");
    }
    const render = (isBare: boolean) => renderHtml(buildPageContent(run.result, run.trace, { isBare }), undefined);
    expect(render(false)).toContain('<td class="x">1</td><td>2</td><td>2</td>');
    expect(render(true)).not.toContain("The values that differ");
  });

  it("fails on its own, and passes after the fix", async () => {
    const judge = async (settings: object) => (await runScenario(shop(steps, settings), { seed: "7" })).result;
    expect((await judge({})).exitCode).toBe(1);
    const { exitCode, verdicts } = await judge(FIXED);
    expect(exitCode).toBe(0);
    expect(verdicts).toContainEqual(expect.objectContaining({ checker: "serializable", verdict: "holds" }));
  });

  it("tries every gap when its call is gone", async () => {
    const { result } = await runScenario(shop([{ ...steps[0], hold: "api -> cache HSET likes" }]), { seed: "1" });
    expect(result).toMatchObject({ exitCode: 1, notes: [expect.stringContaining("no longer makes the call")] });
  });

  it("is not decided if its requests fail in turn too", async () => {
    const { result } = await runScenario(
      shop([{ overlap: [{ request: "POST /redeem" }, { request: "POST /likes" }] }]),
      { seed: "1" },
    );
    expect(result).toMatchObject({
      exitCode: 3,
      verdicts: [{ reason: "POST /redeem gets 410 even when the requests run one after the other" }],
    });
  });

  it("is refused with one request, with a typo, and beside another overlap", () => {
    expect(() => shop([{ overlap: [{ request: "POST /likes" }] }])).toThrow(/at least 2/);
    expect(() => shop([{ ...steps[0], hodl: "api -> cache SET" }])).toThrow(/hodl/);
    expect(() => shop([steps[0], steps[0]])).toThrow(/only one such step/);
    expect(() => shop(["POST /likes"], { checks: ["serialisable"] })).toThrow(/serializable/);
  });
});

describe("atomic", () => {
  const checks = ["atomic"];

  it("finds a request that a fault leaves half done", async () => {
    const { headlines, find } = await tryPairs(shop(["POST /gifts"], { checks }));
    expect(headlines).toEqual(["A fault leaves POST /gifts half done"]);
    const { input, comparison } = await find();
    expect(input.workload![0]!["steps"]).toMatchObject([{ interrupt: { request: "POST /gifts" } }]);
    expect(comparison.headings.slice(0, 2)).toEqual(["interrupted", "once"]);
  });

  it("finds a request that its driver repeats", async () => {
    const { headlines } = await tryPairs(shop(["POST /visits"], { checks }));
    expect(headlines).toEqual(["A fault makes POST /visits take effect twice"]);
  });

  it("holds for one command that can be repeated", async () => {
    const { headlines, reports } = await tryPairs(shop(["POST /gifts"], { ...FIXED, checks }));
    expect(headlines).toEqual([]);
    expect(reports).toMatchObject([{ rule: "atomic", verdict: "holds" }]);
  });
});
