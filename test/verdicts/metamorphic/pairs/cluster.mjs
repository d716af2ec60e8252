// The rules for a replicated cluster, on three `ha-node`s.

/** A scenario of the cluster. `story` returns its `faults`, the time for which it `lasts` in ms, and what differs from the defaults. */
function cluster(story) {
  return (s) => {
    const { program = "ha-node", config, load, loads = [load], faults = [], lasts = 2_500 } = story(s);
    const timeouts = { electionTimeout: s.ms(300), heartbeat: s.ms(50), poll: s.ms(100) };
    const clients = { kind: "kv", clients: 2, keys: 3, target: s.node("n"), until: s.at(lasts - 500) };
    const clientTimeouts = { attemptTimeout: s.ms(250), operationTimeout: s.ms(1_000) };
    const workload = loads.map(({ rate = 10, config: own, ...entry } = {}) => ({
      ...clients,
      rate: s.rate(rate),
      config: entry.kind === undefined ? { ...clientTimeouts, ...own } : own,
      ...entry,
    }));
    // A member stops itself when its disk fails, so an earlier fault on the disk heals only with a restart.
    const members = {
      name: s.node("n"),
      program: s.program(program),
      count: 3,
      restart: "always",
      config: { ...timeouts, ...config },
    };
    return { nodes: [members], workload, faults, duration: s.at(lasts) };
  };
}

/** The clients still reach the old leader. */
function cutLeader(s, atMs = 100) {
  return { kind: "partition", shape: "split", groups: [["leader"], ["followers"]], at: s.at(atMs), for: s.ms(1_500) };
}

/** Makes the first member the leader, unless it is. */
function electFirst(s, atMs) {
  const order = { type: "raft.transfer", to: `${s.node("n")}1` };
  return { id: `elect-at-${atMs}`, kind: "order", node: s.node("n"), order, at: s.at(atMs) };
}

const WRITES = { rate: 40, config: { readPercent: 0 } };
/** A client for each member. `target: all` would include unrelated nodes once the program has another name. */
const writeToEach = (s) =>
  ["a", "b", "c"].map((prefix, i) => ({ ...WRITES, rate: 14, clients: 1, prefix, target: `${s.node("n")}${i + 1}` }));
const ASYNC = { durability: "async" };
const calm = cluster(() => ({ load: WRITES, lasts: 1_200 }));
const failover = cluster((s) => ({ faults: [cutLeader(s)], lasts: 3_500 }));

/** @type {import("../pairs.mjs").Pair[]} */
export const clusterPairs = [
  {
    rule: "election-safety",
    bug: "own-vote-wins",
    scenario: cluster((s) => ({
      faults: [{ kind: "blackhole", node: s.node("n"), at: s.at(100), for: s.ms(900) }],
      lasts: 3_500,
    })),
  },
  {
    rule: "log-matching",
    bug: "heartbeat-commit",
    scenario: cluster((s) => ({
      load: WRITES,
      faults: [{ kind: "partition", shape: "isolate", node: "any-follower", at: s.at(100), for: s.ms(200) }],
      lasts: 1_500,
    })),
  },
  { rule: "leader-completeness", bug: "follower-commit", scenario: calm },
  {
    rule: "state-machine-safety",
    bug: "applies-twice",
    scenario: cluster((s) => {
      const links = ["c1", "c2", "c3", "c4"].map((client) => [s.node("n"), client]);
      return {
        load: { ...WRITES, clients: 4 },
        faults: [{ kind: "blackhole", links, at: s.at(100), for: s.ms(400) }],
        lasts: 2_000,
      };
    }),
  },
  { rule: "vote-durability", bug: "vote-durable", scenario: failover },
  { rule: "quorum-legality", bug: "lease-length", scenario: failover },
  { rule: "lease-disjointness", bug: "lease-after-noop", scenario: failover },
  { rule: "single-primary", bug: "gate-marker", scenario: failover },
  {
    rule: "ack-implies-commit",
    bug: "unknown-outcome",
    scenario: cluster((s) => ({
      load: { rate: 60, clients: 4, config: { readPercent: 0, attemptTimeout: s.ms(900) } },
      faults: [cutLeader(s)],
      lasts: 3_500,
    })),
  },
  {
    rule: "no-lost-ack",
    bug: "transaction-durable",
    scenario: cluster(() => ({ config: ASYNC, load: WRITES, lasts: 1_500 })),
  },
  { rule: "fence-effective", bug: "marker-file-synced", scenario: failover },
  {
    rule: "fence-idempotent",
    bug: "stale-marker",
    scenario: cluster((s) => ({
      faults: [{ kind: "kill", node: "leader", at: s.at(100), for: s.ms(1_000) }, cutLeader(s, 2_000)],
      lasts: 5_000,
    })),
  },
  {
    rule: "no-premature-unfence",
    bug: "unfences-at-start",
    scenario: cluster((s) => {
      const restart = { kind: "kill", node: `${s.node("n")}1`, at: s.at(1_700), for: s.ms(100) };

      return { faults: [electFirst(s, 0), cutLeader(s, 600), restart, electFirst(s, 4_500)], lasts: 5_500 };
    }),
  },
  { rule: "coordinator-edges", bug: "quorum-lasts", scenario: failover },
  { rule: "detector-truth", bug: "always-a-quorum", scenario: failover },
  { rule: "heartbeat-truth", bug: "always-just-heard", scenario: failover },
  {
    rule: "no-stale-read",
    bug: "read-round",
    scenario: cluster(() => ({
      config: { reads: "read-index" },
      load: { rate: 200, clients: 6, config: { readPercent: 80 } },
      lasts: 1_200,
    })),
    weight: 2,
  },
  {
    rule: "replica-lineage",
    bug: "ack-durable",
    // The bug needs a transaction that arrives during a sync, which takes no longer when the timeouts do.
    scenario: cluster((s) => ({ config: ASYNC, load: { ...WRITES, rate: 100 * s.scale, clients: 4 }, lasts: 1_500 })),
  },
  {
    rule: "write-gate",
    bug: "guard-asks-for-primary-first",
    scenario: cluster((s) => ({
      config: { guard: { interval: 5, poll: s.ms(100) } },
      loads: writeToEach(s),
      faults: [cutLeader(s)],
      lasts: 3_500,
    })),
  },
  {
    rule: "halt-exclusive",
    bug: "halt-stops-primary",
    scenario: cluster((s) => {
      const halt = { ttl: s.ms(500), acquireTimeout: s.ms(2_000), sweep: s.ms(100), keep: s.ms(200) };
      return {
        config: { ...ASYNC, election: "static", primary: `${s.node("n")}1`, halt },
        loads: [1, 2].map((member) => ({
          ...WRITES,
          rate: 23 * member + 14,
          prefix: `at${member}-c`,
          target: `${s.node("n")}${member}`,
        })),
        lasts: 2_000,
      };
    }),
  },
  {
    rule: "strategy-post",
    bug: "drops-its-tail",
    scenario: cluster((s) => ({
      config: { ...ASYNC, strategy: "rollback_to_checkpoint" },
      load: WRITES,
      faults: [cutLeader(s)],
      lasts: 3_500,
    })),
  },
  {
    rule: "leader-exists",
    bug: "no-pre-vote-granted",
    scenario: cluster((s) => ({
      faults: [{ kind: "kill", node: "leader", at: s.at(100), for: s.ms(4_000) }],
      lasts: 5_500,
    })),
  },
  {
    rule: "cut-off-leader-stops",
    bug: "gate-always-open",
    scenario: cluster((s) => ({
      loads: writeToEach(s),
      faults: [cutLeader(s)],
      lasts: 3_500,
    })),
  },
  {
    rule: "healed-nodes-rejoin",
    bug: "never-reintegrates",
    scenario: cluster((s) => ({ faults: [cutLeader(s)], lasts: 7_000 })),
  },
  {
    rule: "stable-leadership",
    bug: "pre-vote",
    scenario: cluster((s) => ({
      faults: [{ kind: "partition", shape: "isolate", node: "any-follower", at: s.at(100), for: s.ms(1_000) }],
    })),
  },
  { rule: "no-false-alarm", bug: "suspects-at-once", scenario: cluster(() => ({ lasts: 4_000 })) },
  {
    rule: "proxied-requests-end",
    needsDeclaration: true,
    bug: "monotonic-reads",
    scenario: cluster((s) => ({
      program: "ryw-proxy",
      config: { proxy: { monotonicReads: true, readTimeout: s.ms(1_000) } },
      load: { kind: "sessions", clients: 3, rate: 24, keys: 1, config: { reads: 2 } },
    })),
  },
  {
    rule: "transient-states-end",
    bug: "endless-transfer",
    scenario: cluster((s) => ({
      faults: [{ kind: "order", node: "leader", order: { type: "raft.transfer" }, at: s.at(100) }],
    })),
  },
  { rule: "quorum-commits", bug: "never-commits", scenario: cluster(() => ({ lasts: 7_500 })) },
];
