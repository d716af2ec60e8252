// The corpus. Each mistake replaces the text `from` of one file by `to`, and fails under its `faults` at `seed`, by default 1.
// Its true place is that text, or the text `place` if the mistake is code that is absent. `also` has further replacements
// that the same mistake needs, and `scenario` replaces keys of the system's scenario.
import { MISTAKES as STORM_MISTAKES } from "../storms/mistakes.mjs";
import { crash, deaf, during, isolate, kill, split, stepClock } from "./faults.mjs";
import { clients, inSystem, peers, requests } from "./systems.mjs";

/** The peer as the tutorial first has it. */
const LEADS_FOR_GOOD = {
  file: "peer.mjs",
  from: "leadsUntil = askedAt + 0.9 * LEASE_MS;",
  to: "isLeader = true;",
  also: [
    { from: "let leadsUntil = 0;", to: "let isLeader = false;" },
    { from: "  return true;", to: "  if (candidate !== ID) isLeader = false;\n  return true;" },
    { from: "performance.now() < leadsUntil", to: "isLeader" },
    { from: "  const askedAt = performance.now();\n", to: "" },
  ],
};

const TUTORIALS = [
  ...inSystem("election", [
    { name: "no-lease-isolated", ...LEADS_FOR_GOOD, faults: [isolate("leader", 5, 11)] },
    {
      name: "no-lease-paused",
      ...LEADS_FOR_GOOD,
      scenario: { incidents: { timings: 2 }, duration: undefined },
      seed: "incident.the-leader-of-n-is-paused.1",
    },
    {
      name: "lease-outlasts-votes",
      file: "peer.mjs",
      from: "askedAt + 0.9 * LEASE_MS",
      to: "askedAt + 3 * LEASE_MS",
      faults: [isolate("leader", 5, 8)],
    },
  ]),
  ...inSystem("store", [
    {
      name: "sends-once",
      file: "replica.mjs",
      from: "setInterval(() => send([...entries]), 1_000);\n",
      to: "",
      place: `    fetch(\`http://\${peer}:8000/sync\`, { method: "POST", body, signal: AbortSignal.timeout(500) })
      .then((response) => response.text())
      .catch(() => {});`,
      faults: [isolate("r1", 8, 6)],
    },
    {
      name: "gossips-own-entries",
      file: "replica.mjs",
      from: "send([...entries])",
      to: "send([...entries].filter(([, { by }]) => by === ID))",
      faults: [kill("r1", 12, 1)],
    },
    {
      name: "no-tie-break",
      file: "replica.mjs",
      from: "entry.version > version || (entry.version === version && entry.by > by)",
      to: "entry.version > version",
      also: [{ from: ', by = ""', to: "" }],
      faults: [isolate("r1", 4, 10)],
    },
  ]),
];

const LEASES = peers({ ELECTION: "lease", TELL: "role" });
const PEERS = inSystem("peers", [
  {
    name: "no-quorum-check",
    file: "elected.mjs",
    from: "const countNeeded = () => quorum;",
    to: "const countNeeded = () => Math.min(quorum, countAcks(LEASE_MS));",
    faults: [isolate("leader", 5, 6)],
  },
  {
    name: "wall-clock-lease",
    file: "elected.mjs",
    from: "const leaseClock = () => performance.now();",
    to: "const leaseClock = () => Date.now();",
    scenario: LEASES,
    faults: [isolate("leader", 5, 7), stepClock("leader", "-1m", 5.1)],
  },
  {
    name: "early-ack",
    file: "elected.mjs",
    from: 'return (await replicate()) ? [200, value] : [504, "no quorum"];',
    to: "void replicate();\n  return [200, value];",
    faults: [isolate("leader", 5, 6)],
  },
  {
    name: "unleased-reads",
    file: "elected.mjs",
    from: 'const readsAlone = () => ELECTION === "lease" && hasQuorum(LEASE_MS);',
    to: "const readsAlone = () => leads();",
    scenario: clients("register", { target: "all", rate: "30/s", keys: 1, until: "10s" }),
    faults: [isolate("leader", 5, 6)],
  },
  {
    name: "deaf-leader-stays",
    file: "elected.mjs",
    from: `  if (leads() && !hasQuorum(STEP_DOWN_MS)) {
    setLeader(undefined);
    postponeCampaign();
  }
`,
    to: "",
    scenario: { ...clients("register", { until: "22s" }), expect: [{ metric: "downtime", max: "10s" }] },
    faults: [deaf("leader", 5, 15)],
  },
  {
    name: "unsaved-state",
    file: "elected.mjs",
    from: "save({ term, state });",
    to: "save({ term, state: { ...state, data: {} } });",
    faults: [kill("n", 6, 1)],
  },
]);

const PLAIN = requests("s", { until: "10s" });
const BUSY = clients("register", { target: "s", rate: "30/s", keys: 4, until: "8s" });
const SHARDKV = inSystem("shardkv", [
  {
    name: "ack-early",
    file: "store.mjs",
    from: "      await replicated;\n",
    to: "",
    scenario: BUSY,
    faults: [split("s3 | s1 s2 ctl", 3, 4)],
    seed: 2,
  },
  {
    name: "no-fsync",
    file: "shard.mjs",
    from: "    await this.#file.datasync().catch(die);\n",
    to: "",
    scenario: PLAIN,
    faults: [crash("s", 9, 1)],
  },
  {
    name: "wall-clock",
    file: "shard.mjs",
    from: "if (value === null) this.#items.delete(key);",
    to: "if (at < this.#items.get(key)?.at) return;\n    if (value === null) this.#items.delete(key);",
    place: "if (at < this.#items.get(key)?.at) return;",
    scenario: PLAIN,
    faults: [stepClock("s1", "-1m", 6)],
  },
  {
    name: "retry-twice",
    file: "store.mjs",
    from: "      if (copy.hasDone(request)) return null;\n",
    to: "",
    scenario: clients("counter", { client: "./counter-client.mjs", target: "s", until: "8s" }),
    faults: [{ kind: "delay", node: "s1", by: "250ms", ...during(3, 3) }],
  },
  {
    name: "no-fence",
    file: "shard.mjs",
    from: '      await this.#store({ kind: "seal", epoch });\n',
    to: "",
    scenario: clients("register", { target: "s", rate: "30/s", until: "8s" }),
    faults: [split("s1 | ctl", 3, 4), { kind: "delay", node: "ctl", by: "150ms", ...during(3, 5) }],
  },
  {
    name: "never-readded",
    file: "controller.mjs",
    from: '    if (this.#dead.delete(from)) log("member is back", { member: from });\n',
    to: "",
    scenario: {
      ...clients("register", { target: "s", rate: "5/s", until: "45s" }),
      checks: ["all", "majority-serves"],
    },
    faults: [kill("s1", 3, 2), kill("s2", 7, 2), kill("s3", 11, 2)],
  },
  {
    name: "local-read",
    file: "store.mjs",
    from: '        await toBackups("confirm");\n',
    to: "",
    scenario: BUSY,
    faults: [split("s3 | s1 s2 ctl", 3, 4)],
    seed: 2,
  },
]);

const DEPOSED = split("broker-1 | broker-2 broker-3 controller", 5, 20);
const FAILOVERS = {
  scenario: clients("log", { clients: 3, rate: "4/s", until: "75s" }),
  faults: [DEPOSED, kill("broker-2 broker-3", 24, 13), kill("broker-2", 55, 13)],
};
const CUT_WORKER = split("worker-1 | controller", 8, 20);
const MINILOG = [
  ...inSystem("minilog", [
    {
      name: "ack-before-replication",
      file: "broker/replica.ts",
      from: `    await this.#until(() => this.#highWatermark > offset || this.#state.epoch !== epoch, REQUEST_TIMEOUT_MS - 1_000);
    this.#requireLeader(epoch);
    if (this.#highWatermark <= offset) throw new LogError("REPLICATION_TIMEOUT");
    return { offset };`,
      to: "    this.#requireLeader(epoch);\n    return { offset };",
      faults: [DEPOSED],
    },
    {
      name: "unclean-election",
      file: "controller/cluster.ts",
      from: "const live = partition.isr.filter((broker) => this.#alive(broker));",
      to: `let live = partition.isr.filter((broker) => this.#alive(broker));
        if (live.length === 0) live = config.BROKERS.filter((broker) => this.#alive(broker));`,
      ...FAILOVERS,
    },
    {
      name: "no-truncation",
      file: "broker/replica.ts",
      from: `    const shared = this.#log.endOfEpoch(lastEpoch);
    if (shared.epoch !== lastEpoch || shared.end < offset) return { records: [], highWatermark: 0, diverging: shared };
`,
      to: "",
      ...FAILOVERS,
    },
    {
      name: "new-sequence-on-retry",
      file: "sdk/client.ts",
      from: `const seq = lane.seq++;
      for (let backoff = 100; performance.now() < deadline; backoff = Math.min(backoff * 2, 1_000)) {`,
      to: `for (let backoff = 100; performance.now() < deadline; backoff = Math.min(backoff * 2, 1_000)) {
        const seq = lane.seq++;`,
      faults: [kill("broker-3", 5, 15)],
    },
    {
      name: "read-past-watermark",
      file: "broker/replica.ts",
      from: "this.#log.read(offset, this.#highWatermark)",
      to: "this.#log.read(offset, this.#log.end)",
      faults: [DEPOSED],
    },
  ]),
  ...inSystem("minilog-gateway", [
    {
      name: "unsynced-segment",
      file: "broker/segment-log.ts",
      from: "    await file.datasync();\n",
      to: "",
      faults: [crash("broker-1 broker-2 broker-3", 15, 1)],
    },
  ]),
  ...inSystem("minilog-group", [
    {
      name: "commit-before-processing",
      file: "sdk/consumer.ts",
      from: "for (const record of records) {",
      to: "if (records.length > 0) await commit(records.at(-1)!.offset + 1);\n        for (const record of records) {",
      also: [{ from: "        if (records.length > 0) await commit(position);\n", to: "" }],
      scenario: {
        ...clients("log", { target: "gateway", clients: 3, rate: "4/s", until: "15s" }),
        finally: [{ run: "./audit.mjs", wait: "5s", within: "25s" }],
      },
      faults: [
        {
          kind: "kill",
          at: { answered: "worker-2 -> controller POST /groups/billing/commit", since: "10s" },
          for: "2s",
        },
      ],
    },
    {
      name: "zombie-consumer",
      file: "sdk/consumer.ts",
      from: "!signal.aborted && this.#now() < this.#leaseEnd;",
      to: "!signal.aborted;",
      faults: [CUT_WORKER],
    },
    {
      name: "wall-clock-session",
      file: "sdk/consumer.ts",
      from: "return performance.now();",
      to: "return Date.now();",
      faults: [CUT_WORKER, stepClock("worker-1", "-1m", 9)],
    },
  ]),
];

const RAFT = inSystem("raft", [
  {
    name: "read-unconfirmed",
    file: "raft.mjs",
    from: 'const confirmed = this.#reached("round");',
    to: "const confirmed = this.#round;",
    faults: [split("n1 | n2 n3", 1, 2), split("n2 | n1 n3", 3, 2), split("n3 | n1 n2", 5, 2)],
  },
  {
    name: "match-from-length",
    file: "raft.mjs",
    from: "Math.max(progress.match, index)",
    to: "Math.max(progress.match, this.lastIndex)",
    faults: [
      { kind: "delay", by: "80ms", ...during(1, 6) },
      isolate("leader", 2, 1),
      isolate("leader", 4, 1),
      isolate("leader", 6, 1),
    ],
  },
  {
    name: "votes-for-stale-log",
    file: "raft.mjs",
    from: " === from && isCurrent;",
    to: " === from;",
    also: [
      { from: "    const ownTerm = this.termAt(this.lastIndex);\n", to: "" },
      {
        from: "    const isCurrent = lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.lastIndex);\n",
        to: "",
      },
    ],
    faults: [split("n1 | n2 n3", 1, 1), split("n2 | n1 n3", 3, 1), split("n3 | n1 n2", 5, 1)],
  },
  {
    name: "unsynced-log",
    file: "server.mjs",
    from: "await file.datasync();",
    to: "if (start >= 0) await file.datasync();",
    faults: [crash("n", 3, 0.5)],
  },
]);

/** Under these loads, none of six seeds shows these two. */
const MISSED = new Set(["hint-overwrites", "recovers-without-locks"]);

/** The faults of these mistakes count from the start of an incident, so they begin a little later here. */
const STORMS = STORM_MISTAKES.filter(({ name }) => !MISSED.has(name)).map(({ aimed, ...mistake }) => {
  const faults = aimed.map((fault) => ({ ...fault, at: `${Number.parseFloat(fault.at) + 5}s` }));
  const endSeconds = Math.max(...faults.map((fault) => Number.parseFloat(fault.at) + Number.parseFloat(fault.for)));
  const until = `${Math.ceil(endSeconds) + 10}s`;
  const scenario = {
    chain: { workload: requests("s", { rate: "3/s", until }).workload },
    quorum: clients("register", { until }),
    bank: clients("bank", { target: "coordinator", until }),
    queue: clients("queue", { target: "q", until }),
  }[mistake.system];
  return { ...mistake, faults, scenario, seed: mistake.system === "bank" ? 2 : 1 };
});

export const MISTAKES = [...TUTORIALS, ...PEERS, ...SHARDKV, ...MINILOG, ...RAFT, ...STORMS];
