// Three correct services of different shapes, and five misuses of each, which the variable MISUSE plants. They were written from the
// manual, and listed before any run.
import { join } from "node:path";

const file = (name) => join(import.meta.dirname, name);
const DURABLE = { settings: { appendonly: "yes", appendfsync: "always" } };

export const SERVICES = {
  payouts: {
    misuses: [
      "checks-lock-once",
      "sql-without-token-check",
      "no-release-after-error",
      "works-when-lock-unavailable",
      "retries-in-background",
    ],
    create: (env) => ({
      nodes: [
        { name: "db", program: "postgres", config: { database: "bank", init: file("payouts.sql") } },
        { name: "redis", program: "redis" },
        { name: "w", run: file("payouts.mjs"), count: 2, after: "db", env },
      ],
    }),
  },
  prices: {
    misuses: [
      "timer-outlives-leadership",
      "caches-leadership",
      "highest-token-expires",
      "loop-ends-at-error",
      "closes-election-on-error",
    ],
    create: (env) => ({
      nodes: [
        { name: "locks", program: "redis-server", config: DURABLE },
        { name: "cache", program: "redis-server", config: DURABLE },
        { name: "w", run: file("prices.mjs"), count: 2, env },
      ],
    }),
  },
  gateway: {
    misuses: [
      "fallback-bypasses-breaker",
      "retries-outside-breaker",
      "guard-forgets-at-restart",
      "ignores-refusal",
      "releases-before-writes-end",
    ],
    create: (env) => ({
      nodes: [
        { name: "redis", program: "redis" },
        { name: "outbox", run: file("outbox.mjs"), env },
        { name: "sms", run: file("sms.mjs") },
        { name: "api", run: file("gateway.mjs"), count: 2, env },
      ],
      workload: [
        {
          kind: "http",
          target: "http://api",
          clients: 2,
          rate: "4/s",
          steps: [{ request: "POST /notify", json: { customer: { between: [1, 2] } } }],
        },
      ],
    }),
  },
};

export function createScenario(service, misuse = "") {
  return { name: misuse || service, ...SERVICES[service].create({ MISUSE: misuse }), duration: "15s" };
}
