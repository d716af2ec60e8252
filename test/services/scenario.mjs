// The settings of a generated service, its times and its scenario.

const TIMINGS = {
  second: { leaseMs: 1000, periodMs: 2000, timeoutMs: 1000, migrationMs: 4000 },
  minute: { leaseMs: 30_000, periodMs: 60_000, timeoutMs: 5000, migrationMs: 45_000 },
  "long-lease": { leaseMs: 300_000, periodMs: 60_000, timeoutMs: 5000, migrationMs: 45_000 },
};

/** The node that keeps the locks or the jobs. */
const COORDINATORS = {
  ours: "locks",
  "ours-fenced": "locks",
  redlock: "locks",
  "redis-semaphore": "locks",
  "set-nx": "locks",
  advisory: "db",
  "lease-row": "db",
  bullmq: "jobs",
  "pg-boss": "db",
};

const ORDER_SIZE = 3;
/** The most invoices of one job. It is above an order, so that a service catches up. */
const BATCH = 4;
/** Without a workload, no final check begins before this time. */
const FINALLY_START_MIN_MS = 20_000;
const DURABLE_REDIS = { program: "redis", config: { appendonly: "yes", appendfsync: "always" } };

export const ms = (count) => `${Math.round(count)}ms`;

export function findCoordinator({ coordination }) {
  return COORDINATORS[coordination];
}

/** The node with the orders and the invoices. */
export function findStore({ has }) {
  return has("sql") ? "db" : has("redis") ? "redis" : "ledger";
}

/**
 * The times of a run, in milliseconds. An aimed fault begins after two periods, and a long one outlasts the lease by two. Demand then goes
 * on until a correct service is surely back. After its clients, a service is idle for a while. The audit calls that time
 * and the three periods before it recent.
 */
export function planTimes(service) {
  const timing = TIMINGS[service.timing];
  const { leaseMs, periodMs } = timing;
  const startMs = service.has("migration") ? timing.migrationMs : 0;
  const demandMs = Math.max(8 * periodMs + leaseMs, service.has("final-check") ? FINALLY_START_MIN_MS : 0);
  const idleMs = service.has("clients") ? 2 * periodMs : 0;
  return {
    ...timing,
    timeoutMs: timing.timeoutMs * (service.has("long-timeouts") ? 10 : 1),
    faultAtMs: startMs + 2 * periodMs,
    takeoverMs: leaseMs + 2 * periodMs,
    demandMs,
    endMs: startMs + demandMs + 1.5 * periodMs + idleMs,
    recentMs: 3 * periodMs + idleMs,
  };
}

/** The exports of the service's `config.mjs`. */
export function createConfig(service) {
  const { leaseMs, periodMs, timeoutMs, migrationMs } = planTimes(service);
  const tasks = service.has("twenty") ? 20 : 1;
  const accounts = Array.from({ length: Math.max(3, tasks) }, (_, index) => ({
    id: 101 + index,
    series: service.seriesNames === "ids" ? String(101 + index) : String.fromCharCode(65 + index),
  }));
  return {
    ACCOUNTS: accounts,
    TASKS: tasks,
    LEASE_MS: leaseMs,
    PERIOD_MS: periodMs,
    TIMEOUT_MS: timeoutMs,
    ORDER_SIZE,
    BATCH,
    // A full job for each account takes two thirds of a period.
    RENDER_MS: Math.round((2 * periodMs * tasks) / (3 * BATCH * accounts.length)),
    // The backlog outlasts the start of an aimed fault. Two workers get through it sooner than a leader.
    ...(service.has("backlog") && { BACKLOG: ORDER_SIZE * (service.has("leader") ? 7 : 10) }),
    ...(service.has("migration") && { MIGRATION_MS: migrationMs }),
  };
}

function listServers(service) {
  const { has } = service;
  const names = new Set([findStore(service), findCoordinator(service)]);
  return [
    names.has("db") && { name: "db", program: "postgres", config: { database: "billing", init: "./schema.sql" } },
    names.has("ledger") && { name: "ledger", run: "./ledger.mjs" },
    ...["redis", "locks", "jobs"].map((name) => names.has(name) && { name, ...DURABLE_REDIS }),
    has("subscriber") && { name: "bus", program: "redis" },
    has("cache") && { name: "cache", program: "redis" },
    has("metrics") && {
      name: "monitor",
      program: "http-stub",
      config: { routes: { "POST /metrics": { status: 204 } } },
    },
  ].filter(Boolean);
}

function findFront({ has }) {
  return has("requests") ? "app:3000" : "shop:3000";
}

function createWorkload(service) {
  const { periodMs, demandMs } = planTimes(service);
  const { ACCOUNTS, TASKS } = createConfig(service);
  const isDirect = service.has("requests");
  // Endless clients go on almost until the end, unless a final check needs that time.
  const extraPeriods = service.has("final-check") ? 0 : service.has("endless") ? 1 : 0.25;
  const timeout = ms(1.5 * periodMs);
  const reads = service.has("several-routes") ? ["GET /prices", "GET /customers/{n}/invoices"] : [];
  return {
    kind: "http",
    target: `http://${service.has("balancer") ? "lb" : findFront(service)}`,
    clients: isDirect ? Math.max(6, TASKS) : 2,
    rate: `${((1 + reads.length) * ACCOUNTS.length * 60_000) / periodMs}/min`,
    until: ms(demandMs + extraPeriods * periodMs),
    steps: [
      { request: "POST /customers/{n}/orders", expect: isDirect ? [201, 409] : 202, timeout },
      ...reads.map((request) => ({ request, expect: 200, timeout })),
    ],
  };
}

/** No account has more invoices than it has ordered. That holds after any fault, and says nothing about the harms of the audit. */
function createFinalCheck({ has }) {
  if (has("ledger")) return { request: "GET http://ledger/overbilled", equals: [] };
  if (has("redis")) return { run: "./check.mjs" };
  return {
    sql: "SELECT count(*) FROM invoices JOIN series ON name = invoices.series WHERE number > ordered",
    equals: 0,
  };
}

/** The scenario without faults. Its paths start at the folder of the service. */
export function createScenario(service) {
  const { has } = service;
  const { periodMs, endMs } = planTimes(service);
  const servers = listServers(service);
  const serverNames = servers.map(({ name }) => name);
  const after = has("migration") ? ["migrate"] : serverNames;
  const supervised = has("supervisor") && { restart: "on-failure" };
  return {
    name: service.name,
    about: service.values.join(", "),
    nodes: [
      ...servers,
      has("migration") && { name: "migrate", run: "./migrate.mjs", after: serverNames, ready: { exit: true } },
      { name: "app", run: "./main.mjs", count: has("none") ? 1 : 2, after, ...supervised },
      has("standby") && { name: "standby", run: "./standby.mjs", after, ready: "^standing by", ...supervised },
      !has("requests") && { name: "shop", run: "./shop.mjs", after },
      has("balancer") && {
        name: "lb",
        program: "load-balancer",
        after,
        config: { to: findFront(service), health: "/ready", interval: ms(Math.min(10_000, periodMs)) },
      },
    ].filter(Boolean),
    ...(has("requests", "clients") && { workload: [createWorkload(service)] }),
    ...(has("final-check") && {
      finally: [{ ...createFinalCheck(service), wait: ms(periodMs / 4), within: ms(periodMs) }],
    }),
    duration: ms(endMs),
  };
}

/** The scenario with these faults, and with the node that prints the harm. */
export function createAuditedScenario(service, faults) {
  const scenario = createScenario(service);
  const { faultAtMs, periodMs, endMs, recentMs } = planTimes(service);
  // A breaker lets through the calls that had begun, two failures, and a probe in every second period.
  const refusalsMax = createConfig(service).TASKS + 4;
  // Counts are those of the whole run, so their audit comes as late as it can.
  const auditMs = endMs - (service.hasInvoiceIds ? 250 : 500);
  const env = { AT_MS: String(auditMs), RECENT_MS: String(recentMs), REFUSALS_MAX: String(refusalsMax) };
  if (service.hasInvoiceIds) env.PRINTS_COUNTS = "yes";
  const audit = { name: "audit", run: "./audit.mjs", ready: "^waiting", env };
  // A final check waits for this window. It would otherwise cancel a fault that still waits for its call.
  const window = service.has("final-check") && { explore: { window: ["0s", ms(faultAtMs + 3 * periodMs)] } };
  return { ...scenario, nodes: [...scenario.nodes, audit], faults, ...window };
}
