// The mistakes. Each is an edit of a correct service, the harm that the audit must find, and the fault that causes it.
//
// `fits` says where the mistake can be made, and where its fault harms it and not the correct form. It never asks what a rule can see.
// `misuses` names what the mistake handles wrongly. A mistake without `aim` needs no fault, and does its harm in every run.
import { findCoordinator, findStore, ms, planTimes } from "./scenario.mjs";

/**
 * repeated: a number was used twice. doubled: that still happens at the end. lost: the numbers have a gap.
 * stopped: an account has open orders, and gets no more invoices. flooded: a client kept calling the ledger while it failed.
 */
export const HARMS = ["repeated", "doubled", "lost", "stopped", "flooded"];

function findWrite(service) {
  const { has } = service;
  if (has("ledger")) return "app -> ledger POST /invoices";
  if (has("sql")) return has("fenced") ? "app -> db WITH fenced*" : "app -> db INSERT INTO invoices*";
  return has("unchecked") ? "app -> redis RPUSH invoices:*" : "app -> redis EVAL *invoices:*";
}

/** The first such step once the service has settled. */
const at = (service, step) => ({ ...step, since: ms(planTimes(service).faultAtMs) });
const pause = (service, step) => ({ kind: "pause", at: at(service, step), for: ms(planTimes(service).takeoverMs) });

/** A lock without a deadline of its own learns of its loss from the server, so its holder is safe only while it waits for an answer. */
const hasDeadline = ({ has }) => !has("redlock", "redis-semaphore");
const pauseInJob = (service) =>
  pause(service, hasDeadline(service) ? { after: "app print billing *" } : { answered: findWrite(service) });
const pauseBeforeWrite = (service) => pause(service, { before: findWrite(service) });
const resetWrite = (service) => ({ kind: "reset", at: at(service, { before: findWrite(service) }) });

function restart(service, node) {
  const { faultAtMs, periodMs } = planTimes(service);
  return { kind: "restart", node, how: "kill", at: ms(faultAtMs - periodMs / 10), down: ms(2.5 * periodMs) };
}
const restartStore = (service) => restart(service, findStore(service));
const restartCoordinator = (service) => restart(service, findCoordinator(service));

function failLedger(service) {
  const { faultAtMs, periodMs } = planTimes(service);
  return { kind: "disk-read-only", node: "ledger", at: ms(faultAtMs), for: ms(4 * periodMs) };
}

const atStart = (service, fault) => ({ ...fault, at: ms(planTimes(service).faultAtMs) });

/** Two replicas share the work by a lock, and the store would take the write of either. */
const isUnfenced = ({ has }) => has("unchecked") && !has("none");
const locksAccounts = (service) => isUnfenced(service) && service.has("lock-for-each-account");
/** That holds for one task only. And a call to the ledger times out in the pause, which ends the job in both forms. */
const isPauseSafe = (service) => hasDeadline(service) || (service.has("one") && !service.has("ledger"));
/** Both replicas keep coming for the same accounts. */
const isContended = ({ has }) => has("subscriber") || (has("worker") && has("twenty"));
const hasOwnCoordinator = (service) => findCoordinator(service) !== findStore(service);
const isFencedWrite = ({ has }) => has("fenced");
/** A backlog would run out, and hide that the work stays doubled. */
const leadsForGood = (service) => isUnfenced(service) && service.has("leader") && !service.has("backlog");
/** The breaker has a steady stream of calls to hold back. */
const hasBusyBreaker = ({ has }) => has("http-breaker") && !has("subscriber", "requests");

const CHECK = "if (!lock.isHeld()) throw new Error(`the lock for series ${series} is lost`);";
const NO_CHECK = ["billing.mjs", CHECK, ""];
const BREAKER_CALL = "return breaker.call((signal) => sendOrThrow(message, signal))";

const LOCKS = [
  {
    name: "ignores-lost-lock",
    about: "The job never asks whether it still has its lock.",
    misuses: "lock",
    harm: "repeated",
    fits: (service) => isUnfenced(service) && isPauseSafe(service),
    edits: () => [NO_CHECK],
    aim: pauseInJob,
  },
  {
    name: "parallel-late-writes",
    about: "The job renders all invoices, and then sends them together without another look at its lock.",
    misuses: "lock",
    harm: "repeated",
    fits: (service) => isUnfenced(service) && hasDeadline(service),
    edits: () => [
      NO_CHECK,
      ["billing.mjs", "  for (let number", "  const invoices = [];\n  for (let number"],
      [
        "billing.mjs",
        "await issue(invoice);\n  }",
        "invoices.push(invoice);\n  }\n  await Promise.all(invoices.map(issue));",
      ],
    ],
    aim: pauseInJob,
  },
  {
    name: "works-without-lock",
    about: "While the server of the lock is down, the job runs without it.",
    misuses: "lock",
    harm: "repeated",
    fits: (service) => locksAccounts(service) && isContended(service) && hasOwnCoordinator(service),
    edits: () => [
      [
        "billing.mjs",
        'if (outcome !== "busy"',
        'if (outcome === "unavailable") await work({ isHeld: () => true });\n      if (outcome !== "busy"',
      ],
    ],
    aim: restartCoordinator,
  },
  {
    name: "retries-in-background",
    about: "A timer repeats a failed write, long after the lock was released.",
    misuses: "lock",
    harm: "repeated",
    fits: locksAccounts,
    edits: () => [
      ["billing.mjs", "{ BATCH, RENDER_MS }", "{ BATCH, PERIOD_MS, RENDER_MS }"],
      [
        "billing.mjs",
        "await issue(invoice);",
        `await issue(invoice).catch((error) => {
      setTimeout(() => issue(invoice).catch(report), 3 * PERIOD_MS);
      throw error;
    });`,
      ],
    ],
    aim: resetWrite,
  },
  {
    name: "lock-leak",
    about: "An error skips the release, and the lock renews itself for ever.",
    misuses: "lock",
    harm: "stopped",
    fits: ({ has }) => has("lock-for-each-account") && !has("redlock"),
    edits: () => [
      [
        "lock.mjs",
        / {2}try \{\n {2}(.*await work.*\n).*\n {2}\} finally \{\n {2}(.*\n)(?: {2}( {2}.*\n))? {2}\}\n/,
        '$1$2$3  return "done";\n',
      ],
    ],
    aim: resetWrite,
  },
  {
    name: "missing-await",
    about: "The function under the lock does not await the job.",
    misuses: "lock",
    harm: "doubled",
    fits: (service) => locksAccounts(service) && isContended(service) && !service.has("backlog"),
    edits: () => [
      NO_CHECK,
      ["billing.mjs", "=> bill(account, lock);", "=> {\n      bill(account, lock).catch(report);\n    };"],
    ],
  },
  {
    name: "two-lock-names",
    about: "A timer that sweeps the accounts spells their keys differently.",
    misuses: "lock",
    harm: "doubled",
    // Requests come at fixed times, which may never meet those of the timer.
    fits: (service) => locksAccounts(service) && !service.has("backlog", "requests"),
    edits: () => [
      ["billing.mjs", "{ BATCH, RENDER_MS }", "{ ACCOUNTS, BATCH, PERIOD_MS, RENDER_MS }"],
      [
        "billing.mjs",
        /$/,
        `
setInterval(() => {
  for (const account of ACCOUNTS) withLock(\`accounts:\${account.id}\`, (lock) => bill(account, lock)).catch(report);
}, PERIOD_MS);
`,
      ],
    ],
  },
  {
    name: "reads-before-lock",
    about: "The job reads the last number before it has the lock.",
    misuses: "lock",
    harm: "doubled",
    fits: (service) => locksAccounts(service) && service.has("subscriber"),
    edits: () => [
      [
        "billing.mjs",
        "lock) {\n  const { ordered, issued } = await readSeries(series);",
        "lock, { ordered, issued }) {",
      ],
      ["billing.mjs", "const work =", "const found = await readSeries(account.series);\n    const work ="],
      ["billing.mjs", "=> bill(account, lock)", "=> bill(account, lock, found)"],
    ],
  },
  {
    name: "plain-del",
    about: "The release deletes the key, whoever holds it by now.",
    harm: "repeated",
    // The next renewal tells the robbed holder, so its job must be shorter than that.
    fits: (service) => service.has("set-nx", "lease-row") && isContended(service) && service.has("long-lease"),
    edits: ({ has }) => [
      has("set-nx")
        ? ["lease.mjs", "redis.eval(DELETE, 1, key, owner)", "redis.del(key)"]
        : ["lease.mjs", ' AND owner = $2", [key, owner]', '", [key]'],
    ],
    aim: pauseInJob,
  },
  {
    name: "expires-in-second-step",
    about: "The key gets its lifetime from a second command.",
    harm: "stopped",
    fits: ({ has }) => has("set-nx"),
    edits: () => [
      [
        "lease.mjs",
        'return (await redis.set(key, owner, "PX", LEASE_MS, "NX")) === "OK";',
        "if ((await redis.setnx(key, owner)) === 0) return false;\n  await redis.pexpire(key, LEASE_MS);\n  return true;",
      ],
    ],
    aim: () => ({ kind: "kill", at: { after: "app -> locks SET*" }, for: "1s" }),
  },
  {
    name: "lock-never-expires",
    about: "Nothing frees the lock of a holder whose machine has died.",
    harm: "stopped",
    // In a leader with an advisory lock, this crash meets a heartbeat, and was not seen to leave the lock behind.
    fits: ({ has }) => has("lease-row") || (has("advisory") && !has("leader")),
    edits: ({ has }) => [
      has("advisory")
        ? ["lock.mjs", "options: `-c idle_session_timeout=${LEASE_MS}`,", ""]
        : ["lease.mjs", /DO UPDATE SET.*now\(\)`/, "DO NOTHING`"],
    ],
    aim: (service) => ({ kind: "crash", at: at(service, { before: findWrite(service) }), for: "1s" }),
  },
];

const LEADERS = [
  {
    name: "leader-flag",
    about: "A replica that has led once keeps that in a variable.",
    misuses: "lock",
    harm: "doubled",
    fits: (service) => leadsForGood(service) && isPauseSafe(service),
    edits: () => [
      ["service.mjs", "  for (;;) {", "  let leadership;\n  for (;;) {"],
      ["service.mjs", "const leadership = findLeadership();", "leadership ??= findLeadership();"],
      NO_CHECK,
    ],
    aim: pauseInJob,
  },
  {
    name: "blind-renewal",
    about: "The renewal also succeeds on the lease of a successor.",
    harm: "doubled",
    fits: (service) => leadsForGood(service) && service.has("set-nx", "lease-row"),
    edits: ({ has }) =>
      has("set-nx")
        ? [["lease.mjs", "redis.eval(RENEW, 1, key, owner, LEASE_MS)", "redis.pexpire(key, LEASE_MS)"]]
        : [
            ["lease.mjs", " AND owner = $3", ""],
            ["lease.mjs", "[key, LEASE, owner]", "[key, LEASE]"],
          ],
    aim: pauseInJob,
  },
  {
    name: "outlives-its-session",
    about: "The lock has gone with its connection, but the leader goes on with the next one.",
    harm: "doubled",
    fits: (service) => leadsForGood(service) && service.has("advisory"),
    edits: () => [["lock.mjs", "for (const lost of held.values()) lost.abort();", ""]],
    aim: pauseInJob,
  },
  {
    name: "key-per-host",
    about: "The key of the election has the name of the host in it.",
    misuses: "lock",
    harm: "doubled",
    fits: leadsForGood,
    edits: () => [
      ["leadership.mjs", /^import/m, 'import { hostname } from "node:os";\nimport'],
      ["leadership.mjs", '"leader", ', "`leader:${hostname()}`, "],
    ],
  },
  {
    name: "closes-election-on-error",
    about: "The first error of Redis after the start ends the campaign.",
    misuses: "lock",
    harm: "stopped",
    fits: ({ has }) => has("leader") && has("components"),
    edits: () => [
      ["lock.mjs", "const redis", "export const redis"],
      ["leadership.mjs", "{ locks }", "{ locks, redis }"],
      ["leadership.mjs", "const fence", 'redis.on("error", () => election.close());\nconst fence'],
    ],
    aim: restartCoordinator,
  },
];

const FENCES = [
  {
    name: "no-token-check",
    about: "The store keeps the token, but takes a write with an older one.",
    misuses: "lock",
    harm: "repeated",
    fits: (service) => isFencedWrite(service) && !service.has("ledger"),
    edits: ({ has }) => [has("sql") ? ["store.mjs", " AND token <= $4", ""] : ["store.mjs", /if tonumber.*end/, ""]],
    aim: pauseBeforeWrite,
  },
  {
    name: "ignores-refusal",
    about: "The ledger asks its guard, and writes whatever the answer is.",
    misuses: "lock",
    harm: "repeated",
    fits: (service) => isFencedWrite(service) && service.has("ledger"),
    edits: () => [["ledger.mjs", 'return [409, "stale token"];', 'console.log("stale token");']],
    aim: pauseBeforeWrite,
  },
  {
    name: "highest-token-expires",
    about: "The key with the highest token has a short lifetime.",
    misuses: "lock",
    harm: "repeated",
    fits: (service) => isFencedWrite(service) && service.has("redis"),
    edits: () => [["store.mjs", '"SET", KEYS[2], ARGV[2])', '"SET", KEYS[2], ARGV[2], "PX", 20)']],
    aim: pauseBeforeWrite,
  },
  {
    name: "no-epochs",
    about:
      "The lock has no `epochOf`, so its tokens start again when Redis loses its data, and the store refuses them.",
    misuses: "lock",
    harm: "stopped",
    // The tokens catch up after as many grants as came before.
    isTemporary: true,
    fits: (service) => isFencedWrite(service) && service.has("requests", "subscriber"),
    edits: () => [["lock.mjs", "  epochOf,\n", ""]],
    aim: (service) => {
      const { endMs, recentMs, periodMs } = planTimes(service);
      return { kind: "redis-flush", node: "locks", at: ms(endMs - recentMs - periodMs) };
    },
  },
];

const BREAKERS = [
  {
    name: "breaker-per-call",
    about: "Each call builds its own breaker, which never opens.",
    edits: () => [
      ["store.mjs", "const breaker = new", "const createBreaker = () => new"],
      ["store.mjs", "breaker.call", "createBreaker().call"],
    ],
  },
  {
    name: "breaker-counts-503-as-success",
    about: "The function in the breaker does not throw for a 503.",
    edits: () => [["store.mjs", BREAKER_CALL, "return breaker.call((signal) => send(message, signal))"]],
  },
  {
    name: "fallback-bypasses-breaker",
    about: "The fallback for an open breaker makes the same call.",
    edits: () => [
      [
        "store.mjs",
        BREAKER_CALL,
        `return breaker.call((signal) => sendOrThrow(message, signal)).catch((error) => {
    if (error.code === "CIRCUIT_OPEN") return sendOrThrow(message);
    throw error;
  })`,
      ],
    ],
  },
  {
    name: "retries-outside-breaker",
    about: "A call that has failed in the breaker is repeated without it.",
    // The breaker opens after two calls, whose retries are fewer than the calls that twenty tasks may have begun.
    fits: (service) => hasBusyBreaker(service) && service.has("one"),
    edits: () => [
      [
        "store.mjs",
        BREAKER_CALL,
        `return breaker.call((signal) => sendOrThrow(message, signal)).catch(async (error) => {
    if (error.code === "CIRCUIT_OPEN") throw error;
    for (let tries = 1; tries < 5; tries++) {
      const tried = await send(message);
      if (tried.status < 500) return tried;
    }
    throw error;
  })`,
      ],
    ],
  },
  {
    name: "retries-inside-breaker",
    about: "A retry loop inside the breaker ignores its signal.",
    edits: () => [
      [
        "store.mjs",
        BREAKER_CALL,
        `return breaker.call(async () => {
    for (let tries = 1; tries < 8; tries++) {
      const tried = await send(message);
      if (tried.status < 500) return tried;
      await new Promise((resolve) => setTimeout(resolve, config.TIMEOUT_MS / 2));
    }
    return sendOrThrow(message);
  })`,
      ],
    ],
  },
].map((mistake) => ({ misuses: "breaker", harm: "flooded", fits: hasBusyBreaker, aim: failLedger, ...mistake }));

const QUEUES = [
  {
    name: "not-idempotent",
    about: "A job that runs again issues its invoices again.",
    harm: "repeated",
    fits: ({ has }) => has("job-for-each-order"),
    edits: ({ has }) => {
      if (has("sql")) return [["store.mjs", "`${invoice.series}-${invoice.number}`", "crypto.randomUUID()"]];
      return [
        has("redis") ? ["store.mjs", /if redis.call\("SADD".*/, ""] : ["store.mjs", /invoice.idempotencyKey.*/, ""],
      ];
    },
    aim: (service) => ({ kind: "reset", at: at(service, { after: findWrite(service) }) }),
  },
  {
    name: "no-retries",
    about: "A job that fails is not tried again.",
    harm: "lost",
    fits: ({ has }) => has("job-for-each-order"),
    edits: () => [["queue.mjs", "retries = 30", "retries = 0"]],
    aim: resetWrite,
  },
  {
    name: "swallows-error",
    about: "The job logs a failed write, and goes on with the next number.",
    harm: "lost",
    fits: ({ has }) => has("queue", "none"),
    edits: ({ has }) => [
      [
        has("job-for-each-order") ? "service.mjs" : "billing.mjs",
        "await issue(invoice);",
        "await issue(invoice).catch((error) => console.log(error.message));",
      ],
    ],
    aim: resetWrite,
  },
  {
    name: "job-chain",
    about: "Only a job that succeeds schedules the next one.",
    harm: "stopped",
    // The job uses up its retries only if the queue stays up while the store is down.
    fits: (service) =>
      service.has("queue") && service.has("leader") && !service.has("supervisor") && hasOwnCoordinator(service),
    edits: () => [
      ["service.mjs", /setInterval.*/, ""],
      ["service.mjs", "bill(account))));", "bill(account))));\n  await scheduleNext();"],
    ],
    aim: restartStore,
  },
  {
    name: "closes-worker-on-error",
    about: "An error of the queue's connection closes the worker.",
    harm: "stopped",
    fits: ({ has }) => has("queue"),
    edits: ({ has }) => [
      has("bullmq")
        ? ["queue.mjs", 'worker.on("error", report);', 'worker.on("error", () => worker.close().catch(report));']
        : ["queue.mjs", "  const options", '  boss.on("error", () => boss.offWork("billing"));\n  const options'],
    ],
    aim: restartCoordinator,
  },
];

const LOOPS = [
  {
    name: "loop-ends-at-error",
    about: "The first error ends the loop, and the process lives on.",
    harm: "stopped",
    fits: ({ has }) => has("lock") && has("worker", "leader") && (has("worker") || has("none")),
    edits: ({ has }) => [
      has("worker")
        ? ["service.mjs", "await sleep(PERIOD_MS / 4);", "return;"]
        : ["service.mjs", "leadership)).catch(report)", "leadership))"],
    ],
    aim: (service) => {
      // Each replica must meet an error, and only the holder of a lock calls the store.
      return findCoordinator(service) === findStore(service)
        ? { kind: "reset", links: [["app", "db"]], at: at(service, { before: findWrite(service) }) }
        : restartStore(service);
    },
  },
  {
    name: "exits-with-0",
    about: "The first error ends the process with code 0, which no supervisor restarts.",
    harm: "stopped",
    fits: (service) =>
      service.has("worker") && service.has("lock") && !service.has("standby") && hasOwnCoordinator(service),
    edits: () => [["service.mjs", "await sleep(PERIOD_MS / 4);", "process.exit();"]],
    aim: restartStore,
  },
  {
    name: "client-gives-up",
    about: "After three refused connections, the client of Redis gives up for good.",
    harm: "stopped",
    fits: ({ has }) => has("redis") && !has("supervisor"),
    edits: () => [["store.mjs", "() => TIMEOUT_MS / 2", "(times) => (times > 3 ? null : TIMEOUT_MS / 2)"]],
    aim: restartStore,
  },
  {
    name: "script-loaded-once",
    about: "The script is loaded at the start, so each call after a restart of Redis gets NOSCRIPT.",
    harm: "stopped",
    fits: ({ has }) => has("redis") && has("fenced", "queue") && !has("supervisor"),
    edits: () => [
      ["store.mjs", "export async function issue", "let sha;\n\nexport async function issue"],
      ["store.mjs", /await redis.eval\((\w+)/, 'sha ??= await redis.script("LOAD", $1);\n  await redis.evalsha(sha'],
    ],
    aim: restartStore,
  },
  {
    name: "subscribes-once",
    about: "The subscriber does not subscribe again on a new connection.",
    harm: "stopped",
    fits: ({ has }) => has("subscriber"),
    edits: () => [["service.mjs", 'bus.on("ready"', 'bus.once("ready"']],
    aim: (service) => atStart(service, { kind: "reset", links: [["app", "bus"]] }),
  },
  {
    name: "no-heartbeat",
    about: "The subscriber never notices a connection that has died silently.",
    harm: "stopped",
    fits: ({ has }) => has("subscriber"),
    edits: () => [["service.mjs", /setInterval.*/, ""]],
    aim: (service) => atStart(service, { kind: "half-open", links: [["app", "bus"]], end: "server" }),
  },
];

export const MISTAKES = [...LOCKS, ...LEADERS, ...FENCES, ...BREAKERS, ...QUEUES, ...LOOPS];
