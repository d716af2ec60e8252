import { describe, expect, it } from "vitest";
import { listProblems, runStack } from "./stack.ts";

const BY_ORDER = "{ call: pay POST /charges, by: json.order }";
const LOST_ANSWER = `{ kind: reset, at: { after: "pay POST /charges", nth: 2 } }`;

const shop = (rule: string, fault = "", env = ""): string => `
nodes: [{ run: pay.cjs, prefix: pay, env: { ${env} } }, { run: buyer.cjs, prefix: api, env: { ${env} } }]
faults: [${fault}]
checks: [{ at-most-once: ${rule} }]
duration: 3s`;

describe("at-most-once", () => {
  it.each([
    [BY_ORDER, "", "", /^holds/],
    [
      BY_ORDER,
      LOST_ANSWER,
      "",
      /^violated: api1 → pay1 POST \/charges\?v=1 took effect twice for json.order "o2".*not received the first/,
    ],
    [BY_ORDER, LOST_ANSWER.replace("after", "before"), "", /^holds/],
    [BY_ORDER, LOST_ANSWER, "TLS: on", /^violated/],
    [BY_ORDER, "{ kind: duplicate, rate: 100%, at: 0s }", "", /^holds/],
    [BY_ORDER, LOST_ANSWER, "KEYS: on", /^inconclusive: .*idempotency key/],
    [BY_ORDER, "", "SILENT: on", /^inconclusive: .*never answered/],
    [BY_ORDER, "", "TAKES: 800", /^violated/],
    ["{ call: pay POST /charges }", LOST_ANSWER, "", /^violated/],
    ["{ call: pay POST /charges, by: [path, query.v] }", "", "", /^violated/],
    ["{ call: pay POST /charges, by: json.id }", "", "", /^inconclusive: .*has no json.id/],
    ["{ call: pay POST /refunds }", "", "", /^inconclusive: .*it received api1 -> pay1 POST \/charges/],
    ["{ line: 'charged (?<id>.+)' }", "", "", /^holds/],
    ["{ line: 'charged (?<id>.+)' }", LOST_ANSWER, "", /^violated: pay1 printed "charged o2"/],
    ["{ line: 'charged (?<id>.+)', bound: 2 }", LOST_ANSWER, "", /^holds/],
    ["{ line: charged, bound: 2 }", "", "", /^violated/],
    ["{ call: pay POST /charges, by: json.order, bound: 2 }", LOST_ANSWER, "", /^holds/],
    ["{ call: pay POST /charges, by: path, bound: 2 }", "", "", /^violated: .*took effect 3 times/],
    ["{ line: refunded }", "", "", /^inconclusive: no printed line/],
  ])("%s with [%s] and {%s}", async (rule, fault, env, verdict) => {
    expect((await runStack(shop(rule, fault, env))).verdict("at-most-once")).toMatch(verdict);
  });

  it.each([
    ["", "{ kind: stub-no-answer, at: 0s, for: 150ms }", /^violated/],
    ["takes: 800ms", "", /^violated/],
    ["idempotencyKey: Idempotency-Key", LOST_ANSWER, /^holds/],
    ["idempotencyKey: Idempotency-Key", "{ kind: stub-no-answer, at: 0s, for: 150ms }", /^holds/],
  ])("believes a stub with { %s } under [%s]", async (route, fault, verdict) => {
    const stub = `program: http-stub, config: { routes: { POST /charges: { ${route} } } }, prefix: pay`;
    const yaml = shop(BY_ORDER, fault, "KEYS: on").replace(/run: pay.cjs.*?\}/, stub);
    expect((await runStack(yaml)).verdict("at-most-once")).toMatch(verdict);
  });

  it.each(["CLIENT REPLY OFF", "CLIENT REPLY SKIP", "MONITOR"])(
    "reads on after %s, which Redis refuses",
    async (first) => {
      const { verdict } = await runStack(`
nodes: [{ name: cache, program: redis }, { name: app, run: commands.cjs, after: cache, args: [INCR n, ${first}, INCR n] }]
checks: [{ at-most-once: { call: cache INCR } }]
duration: 1s`);
      expect(verdict("at-most-once")).toMatch(/^violated: .*INCR n took effect twice/);
    },
  );

  it.each([
    ["ZADD due NX 1 a", /^holds/],
    ["ZADD due CH 1 a", /^holds/],
    ["ZADD due 1 a", /^inconclusive: .*answered 0/],
    ["ZPOPMIN due", /^holds/],
    ["ZINCRBY due 1 a", /^violated/],
  ])("judges a second %s by its answer", async (command, expected) => {
    const { verdict } = await runStack(`
nodes: [{ name: cache, program: redis }, { name: app, run: commands.cjs, after: cache, args: [${command}, ${command}] }]
checks: [{ at-most-once: { call: cache Z* } }]
duration: 1s`);
    expect(verdict("at-most-once")).toMatch(expected);
  });

  it.each([
    ["{ line: a, bound: 5s }", /number of effects that one key may have/],
    ["{}", /does not name the call or printed line to count/],
    ["{ by: json.order }", /either call or line/],
    ["{ line: 'a(' }", /a regular expression/],
    ["{ line: a, by: b }", /groups are the key/],
    ["{ call: bank POST /charges }", /refers to node "bank"/],
  ])("rejects %s", async (rule, problem) => {
    expect(await listProblems(shop(rule))).toMatch(problem);
  });
});
