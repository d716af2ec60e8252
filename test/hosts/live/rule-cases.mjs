// For each rule that opts in to live runs, a broken program that breaks it on real processes, and its fix.
//
// Most are the pairs of test/verdicts/metamorphic. A rule has a case of its own where its pair needs a program on ports, the records of a
// disk, exact times, or a workload that cannot run live. `node test/hosts/live/try-rules.mjs RULE` runs one.
import { join } from "node:path";
import { pairs } from "../../verdicts/metamorphic/pairs.mjs";

/**
 * @typedef {object} RuleCase
 * @property {string[]} rules  The broken program must violate all of them, in up to three runs.
 * @property {(setting: import("../../verdicts/metamorphic/setting.mjs").Setting) => object} scenario
 * @property {string} [bug]  A bug of our own components, as for a pair, or one of `liveBugs`.
 * @property {string} [broken]  The verdict for the broken program. Default `violated`.
 */

/** Bugs in the format of test/verdicts/metamorphic/bugs.mjs. */
export const liveBugs = {
  "commits-alone": [
    "components/raft/leadership.ts",
    "const index = this.#reached(this.#durableIndex, (progress) => progress.matchIndex);",
    "const index = bug(true) ? this.#durableIndex : this.#reached(this.#durableIndex, (progress) => progress.matchIndex);",
  ],
  "synced-unsent": [
    "components/receipts/sync-worker.ts",
    "      acceptance = await this.#register(receipt, lock);",
    "      acceptance = bug(true) ? { hlc: receipt.hlc } : await this.#register(receipt, lock);",
  ],
};

function findPair(rule) {
  return pairs.find((pair) => pair.rule === rule && pair.variant === undefined);
}

function reuse(rule, changes = {}) {
  const { scenario, bug, broken } = findPair(rule);
  return { rules: [rule], scenario, bug, broken, ...changes };
}

/** A node that runs one use of programs/components.mjs. */
function use(s, name, env = {}) {
  return { run: join(s.api.folder, "components.mjs"), env: { USE: name, IS_BROKEN: s.isBroken, ...env } };
}

/**
 * The leader must lose its lease while a write is pending. So it stops hearing its followers just as it sends them an entry, however late
 * the clients of a busy machine start.
 */
function deafLeader(s) {
  const at = { before: `${s.node("n")} -> ${s.node("n")} message raft.append`, since: s.at(1_000), nth: 10 };
  const cut = { kind: "partition", shape: "one-way", a: "followers", b: "leader", at, for: s.ms(1_500) };
  const scenario = findPair("ack-implies-commit").scenario(s);
  const workload = scenario.workload.map((entry) => ({ ...entry, until: s.at(7_000) }));
  return { ...scenario, faults: [cut], workload, duration: s.at(8_000) };
}

/** After a restart that forgets, the same client reads the same key again only by chance. This server forgets at every second read. */
function emptyCopy(s) {
  const { nodes, workload } = findPair("linearizable").scenario(s);
  return {
    nodes: nodes.map((node) => ({ ...node, env: { ...node.env, BUG: s.isBroken ? "empty-copy" : "none" } })),
    workload: workload.map((entry) => ({ ...entry, keys: 1, rate: s.rate(60) })),
  };
}

const breaker = (s) => ({ nodes: [{ name: "shop", ...use(s, "breaker") }], duration: "7s" });

/** Two shells that print their lines, under one rule. `$1` is the number of the node. */
function printing(rule, check, { broken, fixed }) {
  const observe = { role: "^role (\\w+)", term: "^term (\\d+)", "entry>{id}": "^entry (?<id>\\d+) is (\\w+)" };
  const scenario = (s) => ({
    nodes: [{ count: 2, command: ["sh", "-c", `${s.isBroken ? broken : fixed}; sleep 60`, "sh", "{index}"], observe }],
    checks: [check],
    duration: "1500ms",
  });
  return { rules: [rule], scenario };
}

const ONE_LEADER = "if [ $1 = 1 ]; then echo role leader; else echo role follower; fi";
const JOB = join(import.meta.dirname, "programs/job.cjs");
const job = (s, end) => ({ run: JOB, args: [s.isBroken ? end : "succeeds"] });
const idle = { command: ["sleep", "60"] };

/** @type {readonly RuleCase[]} */
export const ruleCases = [
  reuse("election-safety"),
  reuse("cut-off-leader-stops", { rules: ["log-matching"], bug: "heartbeat-commit" }),
  reuse("ack-implies-commit", { scenario: deafLeader }),
  ...["coordinator-edges", "write-gate", "no-stale-epoch"].map((rule) => reuse(rule)),
  reuse("cut-off-leader-stops", { rules: ["single-primary", "fence-effective"] }),
  reuse("cut-off-leader-stops", {
    rules: ["no-lost-ack", "leader-completeness", "state-machine-safety"],
    bug: "commits-alone",
  }),

  {
    rules: ["lock-mutex"],
    scenario: (s) => ({
      nodes: [
        { name: "redis", program: "redis", count: 2 },
        { name: "w", count: 2, ...use(s, "lock", { REDIS: s.isBroken ? "redis{index}" : "redis1" }) },
      ],
      duration: "6s",
    }),
  },
  reuse("fencing-grows"),
  {
    rules: ["no-stale-token"],
    scenario: (s) => ({ nodes: [{ name: "store", ...use(s, "resource") }], duration: "3s" }),
  },
  ...["breaker-edges", "breaker-open-zero", "breaker-probe-limit"].map((rule) => reuse(rule, { scenario: breaker })),
  ...["hlc-strict", "hlc-causal", "hlc-encoding", "no-duplicate-receipt"].map((rule) => reuse(rule)),
  reuse("receipt-order", { scenario: (s) => ({ ...findPair("receipt-order").scenario(s), duration: "10s" }) }),
  reuse("no-lost-receipt", { bug: "synced-unsent" }),

  reuse("linearizable", {
    rules: ["linearizable", "no-stale-read", "monotonic-reads", "read-your-writes"],
    scenario: emptyCopy,
  }),
  ...["set-complete", "counter-adds-up", "ids-unique", "log-keeps-records", "isolation"].map((rule) => reuse(rule)),
  ...["bank-balances", "queue-delivers", "lock-excludes", "replicas-agree"].map((rule) => reuse(rule)),
  reuse("majority-serves", {
    scenario: (s) => ({
      ...findPair("majority-serves").scenario(s),
      checks: ["all", { "majority-serves": { bound: "2s" } }],
    }),
  }),
  reuse("enough-operations"),

  { rules: ["no-uncaught-exception"], scenario: (s) => ({ nodes: [job(s, "throws")], duration: "2s" }) },
  { rules: ["no-failed-exit"], scenario: (s) => ({ nodes: [job(s, "fails")], duration: "2s" }) },
  { rules: ["clients-succeed"], scenario: (s) => ({ nodes: [idle], workload: [job(s, "fails")], duration: "2s" }) },
  {
    rules: ["finally"],
    scenario: (s) => ({
      nodes: [idle],
      workload: [job(s, "succeeds")],
      finally: [{ exec: [String(!s.isBroken)], wait: "0s" }],
      duration: "3s",
    }),
  },

  printing("at-most-one", { "at-most-one": { role: "leader" } }, { broken: "echo role leader", fixed: ONE_LEADER }),
  printing("always", { always: { role: "leader" } }, { broken: ONE_LEADER, fixed: "echo role leader" }),
  printing("never", { never: { role: "leader" } }, { broken: ONE_LEADER, fixed: "echo role follower" }),
  printing(
    "eventually",
    { eventually: { role: "leader", within: "1s" } },
    { broken: "echo role follower", fixed: ONE_LEADER },
  ),
  printing(
    "keeps-coming",
    { "keeps-coming": { line: "^done", every: "700ms" } },
    { broken: "echo done", fixed: "while true; do echo done; sleep 0.1; done" },
  ),
  printing(
    "never-decreases",
    { "never-decreases": "term" },
    { broken: "echo term 2; echo term 1", fixed: "echo term 1; echo term 2" },
  ),
  printing("nodes-agree", { "nodes-agree": "entry" }, { broken: "echo entry 1 is $1", fixed: "echo entry 1 is a" }),
  printing(
    "nodes-converge",
    { "nodes-converge": { state: "entry", within: "300ms" } },
    { broken: "echo entry 1 is $1", fixed: "echo entry 1 is $1; echo entry 1 is a" },
  ),
  printing(
    "at-most-once",
    { "at-most-once": { line: "^charged (\\S+)" } },
    { broken: "echo charged 7", fixed: "echo charged $1" },
  ),
];
