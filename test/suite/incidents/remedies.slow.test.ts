// Each remedy that a row names: the row fails a service without it, and passes the same service with it.
import { expect, it } from "vitest";
import { LOAD, tryRemedy } from "./play.ts";

const REDIS = { program: "redis", config: { appendonly: "yes" } };
const PAY = {
  program: "http-stub",
  config: { routes: { "POST /charges": { status: 201, idempotencyKey: "idempotency-key" }, "GET /rates": {} } },
};
const CHARGES = {
  nodes: [{ name: "store", program: "redis" }],
  checks: ["all", { "at-most-once": { call: "db POST /charges", by: "body" } }],
};

it.each([
  ["db fails over", "read-only redis", REDIS, { workload: LOAD }, /reconnectOnError[^]*skip: \["db fails over"\]/],
  ["db fails over", "read-only node-redis", REDIS, { workload: LOAD }, /`READONLY`\. node-redis has no option/],
  // It repeats its call without a pause, so the long run must slow it down.
  ["db fails over", "spins", REDIS, {}, /reconnectOnError/],
  ["db restarts", "loading", REDIS, {}, /Retry a command that fails with `LOADING`/],
  ["db refuses connections", "gives up", REDIS, {}, /plan the next attempt after an error/],
  ["connections to db are reset", "no listener", REDIS, {}, /listener for the `error` event/],
  ["connections to db go silent", "blocks for ever", REDIS, {}, /time limit/],
  ["db is down at a start", "connects once", REDIS, {}, /Retry the first connection/],
  ["idle connections of app are dropped", "idle", REDIS, { workload: LOAD }, /keepAlive: 30000/],
  ["app is killed", "charges twice", PAY, CHARGES, /idempotency key/],
  ["connections to db are reset", "charges twice", PAY, CHARGES, /idempotency key/],
  ["app is deployed", "stops at work", PAY, CHARGES, /On SIGTERM/],
  // The evidence decides, and not the row alone.
  [
    "db restarts",
    "denies access",
    REDIS,
    { workload: LOAD },
    /^Usual remedy: [^\n]*Answer 503, so that clients retry\.$/,
  ],
  [
    "connections to db are reset",
    "subscribes once",
    REDIS,
    {},
    /^Usual remedy: A subscription ends with its connection/,
  ],
  ["db restarts", "keeps its lock", REDIS, {}, /^$/],
  // A 429 belongs to the outage only while the injected limit lasts.
  ["db answers 429", "stays limited", PAY, { workload: LOAD }, /^If db has no rate limit/],
  // A row without a usual remedy, and a rule of the user's own, guess none.
  ["db answers 503", "stuck breaker", PAY, { workload: LOAD }, /^$/],
  ["db answers 429", "stuck breaker", PAY, { workload: LOAD }, /^If db has no rate limit/],
  [
    "db is slow",
    "no timeout",
    PAY,
    { workload: LOAD, checks: ["all", { "requests-time-out": { bound: "5s" } }] },
    /^$/,
  ],
])("%s: %s", async (row, service, db, more, remedy) => {
  const { verdicts, advice } = await tryRemedy(row, service, db, more as never);
  expect(verdicts).toEqual(["failed", "passed"]);
  expect(advice).toMatch(remedy);
});
