import { describe, expect, it } from "vitest";
import { judgeRoute, type Setting } from "./needs.ts";

const KILL_CACHE = "{ kind: kill, node: cache, at: 2s, for: 1s }";
const KILL_API = "{ kind: kill, node: api, at: 2s, for: 200ms }";
const BACK = "{ name: back, run: needs.cjs, env: { BUG: 2200 } }";
const BALANCED = {
  count: 2,
  target: "lb",
  nodes: "{ name: lb, program: load-balancer, config: { to: api, health: /health } }",
};
const atCall = (kind: string, phase: string, call: string, more = ""): string =>
  `{ kind: ${kind}, at: { ${phase}: "${call}", nth: 9 }, ${more} }`;

describe("a fault excuses a failed request", () => {
  it.each<[string, string, string, Setting?]>([
    ["whose process it killed", "cache", KILL_API],
    ["whose process it stopped", "cache", "{ kind: restart, how: stop, node: api, at: 2s, down: 1s }"],
    [
      "whose process it paused for too long",
      "cache",
      "{ kind: pause, node: api, at: 2s, for: 2s }",
      { step: "timeout: 1s" },
    ],
    ["to a process that is still cold", "warm", KILL_API],
    ["whose connection it reset", "cache", atCall("reset", "after", "api GET /cache")],
    [
      "whose answer it held for too long",
      "cache",
      atCall("hold", "after", "api GET /cache", "for: 2s"),
      { step: "timeout: 1s" },
    ],
    [
      "that it held for too long",
      "cache",
      atCall("hold", "before", "api GET /cache", "for: 2s"),
      { step: "timeout: 1s" },
    ],
    ["whose store it killed", "cache", KILL_CACHE],
    [
      "whose driver fails at once without its store",
      "cache",
      KILL_CACHE,
      { env: `REDIS: '{"enableOfflineQueue":false}'` },
    ],
    [
      "whose store it cut off",
      "cache",
      "{ kind: partition, shape: isolate, node: cache, at: 2s, for: 2s }",
      { step: "timeout: 1s" },
    ],
    [
      "that waited behind a held call",
      "cache",
      atCall("hold", "before", "cache GET", "for: 2s"),
      { env: `REDIS: '{"commandTimeout":300}'` },
    ],
    [
      "that waited behind a held answer",
      "cache",
      atCall("hold", "after", "cache GET", "for: 2s"),
      { env: `REDIS: '{"commandTimeout":50}'` },
    ],
    ["whose call it reset before the write", "pay", atCall("reset", "before", "pay GET /charges")],
    ["whose call it reset before the answer", "pay", atCall("reset", "after", "pay GET /charges")],
    ["that gave up a held call", "pay", atCall("hold", "before", "pay GET /charges", "for: 1s")],
    ["that gave up a slow call", "pay", "{ kind: stub-slow, by: 1s, at: 2s, for: 1s }"],
    ["whose calls were each a little late", "many", "{ kind: delay, links: [[api, pay]], by: 40ms, at: 2s, for: 1s }"],
    ["whose call got an error", "pay", "{ kind: stub-errors, share: 30%, at: 2s, for: 3s }"],
    ["whose call got a 429", "pay", "{ kind: stub-rate-limit, at: 2s, for: 1s }"],
    ["whose call got no answer", "pay", "{ kind: stub-no-answer, how: hang, at: 2s, for: 1s }"],
    ["whose look-up failed", "pay", "{ kind: dns-fails, node: api, at: 0s, for: 1s }"],
    ["whose look-up was slow", "pay", "{ kind: dns-slow, node: api, by: 1s, at: 0s, for: 1s }"],
    ["behind a circuit breaker that it opened", "breaker", "{ kind: stub-errors, at: 2s, for: 600ms }"],
    [
      "that found the lock of a dead process",
      "lock",
      atCall("kill", "after", "cache INCR", "for: 100ms"),
      { count: 2 },
    ],
    ["two services away", "back", "{ kind: kill, node: pay, at: 2s, for: 1s }", { nodes: BACK }],
    ["behind a balancer", "cache", "{ kind: kill, node: api1, at: 2s, for: 1s }", BALANCED],
    ["at a balancer without a healthy server", "cache", "{ kind: kill, node: api, at: 1s, for: 3s }", BALANCED],
    ["whose store it killed, behind a balancer", "cache", KILL_CACHE, BALANCED],
  ])("%s", async (_, route, faults, setting) => {
    expect(await judgeRoute(route, faults, setting)).toMatch(/^holds/);
  });
});

describe("a fault does not excuse an error that needs no fault, or that follows no damage", () => {
  const env = "BUG: 2200";

  it.each<[string, string, string, Setting?]>([
    ["on a route that needs no store", "local", KILL_CACHE, { env, beside: "cache" }],
    ["on a route that needs another store", "rates", KILL_CACHE, { env, beside: "cache" }],
    [
      "whose own call to the failing server succeeded",
      "rates",
      "{ kind: stub-errors, route: GET /charges, at: 2s, for: 1s }",
      { env, beside: "pay" },
    ],
    ["if it hit a node that nobody calls", "cacheThenBug", "{ kind: kill, node: pay, at: 2s, for: 1s }", { env }],
    ["after the route has worked again", "bugThenCache", KILL_CACHE, { env: "BUG: 5000" }],
    ["after the restarted process has served the route", "local", KILL_API, { env: "BUG: 4000" }],
    ["after a retry has succeeded", "retries", atCall("reset", "after", "pay GET /charges"), { env: "BUG: 2000" }],
    ["if its delay ended in an answer", "optimistic", atCall("hold", "after", "cache GET", "for: 400ms")],
    ["if its pause ended in an answer", "optimistic", "{ kind: pause, node: cache, at: 2s, for: 400ms }"],
    ["if it only lost segments", "cacheThenBug", "{ kind: loss, rate: 5%, at: 0s }", { env }],
    ["if it set a clock", "cacheThenBug", "{ kind: skew, node: api, offset: 1ms, at: 1s }", { env }],
    ["if it had no effect", "cacheThenBug", "{ kind: disk-full, node: api, at: 1s, optional: true }", { env }],
    ["that hangs during a small delay", "hangs", "{ kind: delay, by: 10ms, at: 0s }", { step: "timeout: 2s" }],
    ["of a service behind the one whose store it killed", "backBug", KILL_CACHE, { nodes: BACK, beside: "cache" }],
    [
      "at the other server of a balancer",
      "local",
      "{ kind: pause, node: api1, at: 2s, for: 300ms }",
      { ...BALANCED, env },
    ],
  ])("%s", async (_, route, faults, setting) => {
    expect(await judgeRoute(route, faults, setting)).toMatch(
      /^violated: .*(No fault (broke|acted)|run without faults has the same error)/,
    );
  });
});
