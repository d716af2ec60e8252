// Three correct services of different shapes, written from the manual, and the misuses that the variable MISUSE plants in them.
import { join } from "node:path";

const file = (name: string) => join(import.meta.dirname, "services", name);

export const SERVICES = ["redis-lock", "raft-http", "own-election"] as const;

const REAL_REDIS = { name: "redis", command: ["redis-server", "--protected-mode", "no", "--save", ""] };

export function createService(service: (typeof SERVICES)[number], { misuse = "", isRedisReal = true } = {}) {
  const env = {
    ID: "{id}",
    PEERS: "{peers}",
    MISUSE: misuse,
    DURABLE_CLOCK: service === "redis-lock" ? "1" : "",
    ...(service === "redis-lock" && isRedisReal && { IS_REDIS_NEW: "1" }),
  };
  return {
    name: service,
    nodes: [
      { name: "w", run: file(`${service}.mjs`), count: service === "raft-http" ? 3 : 2, env },
      { name: "store", run: file("store.mjs"), env: { MISUSE: misuse } },
      ...(service !== "redis-lock" ? [] : [isRedisReal ? REAL_REDIS : { name: "redis", program: "redis" }]),
    ],
    duration: "15s",
  };
}

export const PLAN = {
  kinds: ["partition", "flap", "skew", "drift", "pause", "crash"],
  count: "2..4",
  window: ["1s", "8s"] as [string, string],
};

/** Two for each component. `rule` is absent where the manual says that no built-in rule sees it. */
export const MISUSES = [
  { component: "lock", service: "redis-lock", misuse: "writes-without-lock", rule: "no-stale-token" },
  { component: "lock", service: "redis-lock", misuse: "no-epochs", rule: "fencing-grows" },
  { component: "fence", service: "raft-http", misuse: "keeps-epoch", rule: "no-stale-token" },
  { component: "fence", service: "raft-http", misuse: "fence-without-detector", rule: "single-primary" },
  { component: "detector", service: "own-election", misuse: "always-quorum", rule: "single-primary" },
  { component: "detector", service: "own-election", misuse: "never-demotes", rule: "detector-truth" },
  { component: "breaker", service: "own-election", misuse: "breaker-per-call", rule: "breaker-exact" },
  { component: "breaker", service: "own-election", misuse: "breaker-sees-no-errors", rule: undefined },
  { component: "hlc", service: "own-election", misuse: "ignores-stamps", rule: "hlc-causal" },
  { component: "hlc", service: "own-election", misuse: "same-clock-name", rule: "hlc-encoding" },
] as const;

/** The scenario that `npm run bench:planted` searches for a misuse. */
export function createMisuse({ service, misuse }: (typeof MISUSES)[number]) {
  const explore = misuse === "no-epochs" ? { allow: ["data-loss" as const] } : {};
  return { ...createService(service, { misuse, isRedisReal: false }), name: misuse, explore };
}
