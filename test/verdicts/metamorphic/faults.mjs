// Every kind of fault as an irrelevant change: earlier on a node of the pair, or at any time on an unrelated node.

const NOT_HEALED = "its damage remains when it ends";
const REAL_SERVER = "it acts on a real server, which no pair has and which takes seconds to start";
const OPERATOR = "it needs a group of commands, which no pair has";

/**
 * `fields` of the fault beside its target and its times, or a function of the target and a second node that gives them all.
 * `program`: it acts only on nodes of this program. `endsItself`: it takes no `for`.
 * `notEarlier`: why it cannot be an earlier fault that has healed. `unused`: why it cannot be either change.
 */
export const FAULTS = {
  partition: { fields: { shape: "isolate" } },
  flap: { fields: (node) => ({ shape: { shape: "isolate", node }, down: "100ms", up: "100ms" }) },
  delay: { fields: { by: "200ms" } },
  jitter: { fields: { upTo: "200ms" } },
  loss: { fields: { rate: "30%" } },
  "burst-loss": { fields: { burst: "100ms", gap: "100ms" } },
  bandwidth: { fields: { rate: "20kB/s" } },
  "queue-limit": { fields: { messages: 1 } },
  corrupt: { fields: { rate: "30%" } },
  duplicate: { fields: { rate: "50%" } },
  reorder: { fields: { rate: "30%", by: "50ms" } },
  hold: {},
  release: { unused: "it only ends a `hold`, which is in this table" },
  blackhole: {},
  "dns-fails": {},
  "dns-slow": { fields: { by: "300ms" } },
  "dns-stale": { fields: (node, second) => ({ node: second, name: node }) },
  "idle-drop": { fields: { after: "100ms", how: "reset" } },
  reset: { endsItself: true },
  "half-open": { endsItself: true },
  refuse: {},
  abandon: { unused: "it acts on the clients of the pair, whatever node is named" },
  "cut-short": { unused: "it waits for a write, so its end depends on the program" },
  "no-answer": { unused: "it leaves a call open for good, which only a client with a timeout survives" },
  surge: { unused: "it needs a group with an extra replica" },
  "reads-only": { unused: "it acts on the clients of the pair, whatever node is named" },
  "rare-path": { unused: "it acts only on a program that calls rarely" },
  lull: { unused: "it acts on the clients of the pair, whatever node is named" },

  skew: { fields: { offset: "800ms" } },
  step: { fields: { by: "-800ms" } },
  strobe: { fields: { offset: "300ms", every: "100ms" } },
  freeze: {},
  smear: { fields: { by: "50ms", over: "100ms" } },
  "leap-second": {},
  "wrong-at-boot": { fields: { offset: "-1h" } },
  drift: { fields: { ppm: -50_000 } },

  crash: {},
  kill: {},
  stop: { fields: { grace: "200ms" } },
  restart: { fields: { how: "kill", down: "300ms" }, endsItself: true },
  "rolling-restart": { fields: { how: "stop", grace: "200ms", down: "300ms", gap: "100ms" }, endsItself: true },
  "restart-loop": { fields: { up: "2s", down: "200ms" } },
  slow: { fields: { factor: 200 } },
  pause: {},
  suspend: {},
  wipe: { notEarlier: NOT_HEALED },
  "write-burst": { unused: "it changes the load of a workload, and only a workload with a client accepts it" },
  exec: { unused: OPERATOR },
  join: { unused: OPERATOR },
  leave: { unused: OPERATOR },

  "disk-slow": { fields: { syncBy: "200ms" } },
  "disk-lose-unsynced": {},
  "disk-torn-write": {},
  "disk-stuck": {},
  "disk-full": {},
  "disk-read-only": {},
  "disk-write-back": { endsItself: true },
  "disk-fsync-fails": { notEarlier: NOT_HEALED },
  "bit-rot": { endsItself: true, notEarlier: NOT_HEALED },
  damage: { fields: { how: "unreadable" } },
  "shared-disk": {
    fields: (node, second) => ({ node, of: second }),
    notEarlier: "it restarts the pair with other data",
  },

  order: { program: "redis", fields: { order: { type: "redis.slow", byMs: 0 } }, endsItself: true },
  "redis-down": { program: "redis" },
  "redis-slow": { program: "redis", fields: { by: "300ms" } },
  "redis-failover": { program: "redis", fields: { lose: "500ms" } },
  "redis-demote": { program: "redis" },
  "redis-loading": { program: "redis" },
  "redis-flush": { program: "redis", endsItself: true },
  "redis-old-primary": { program: "redis", fields: { client: "random(1)" } },
  "ofd-fails": { program: "ofd" },
  "ofd-timeout-after-accept": { program: "ofd" },
  "ofd-slow": { program: "ofd", fields: { by: "300ms" } },
  "ofd-duplicate-delivery": { program: "ofd" },
  "stub-errors": { program: "http-stub" },
  "stub-rate-limit": { program: "http-stub" },
  "stub-slow": { program: "http-stub", fields: { by: "300ms" } },
  "stub-no-answer": { program: "http-stub" },
  "sentinel-failover": { unused: REAL_SERVER },
  "postgres-terminate": { unused: REAL_SERVER },
  "postgres-slow": { unused: REAL_SERVER },
  "postgres-demote": { unused: REAL_SERVER },
  "mysql-demote": { unused: REAL_SERVER },
  "mariadb-demote": { unused: REAL_SERVER },
  "mongodb-step-down": { unused: REAL_SERVER },
  "mongodb-stalls": { unused: REAL_SERVER },
  "mysql-terminate": { unused: REAL_SERVER },
  "mysql-stalls": { unused: REAL_SERVER },
  "mariadb-terminate": { unused: REAL_SERVER },
  "mariadb-stalls": { unused: REAL_SERVER },
};

/** @param lasts  Without it, the fault lasts until the run ends. */
export function createFault(kind, { id, node, second, at, lasts }) {
  const { fields = {}, endsItself = false } = FAULTS[kind];
  const own = typeof fields === "function" ? fields(node, second) : { node, ...fields };
  return { id, kind, ...own, at, ...(!endsItself && lasts !== undefined && { for: lasts }), optional: true };
}
