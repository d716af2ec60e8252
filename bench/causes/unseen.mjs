// Ten mistakes on which no explanation was tuned, in programs of at least 300 lines. They have the form of those in
// `mistakes.mjs`. Do not read them before you measure. Once you have tuned on one, move it there and write another.
import { crash, isolate, kill, split } from "./faults.mjs";
import { clients, inSystem, requests, SYSTEMS } from "./systems.mjs";

const [RAFT_NODES] = SYSTEMS.raft.scenario.nodes;

const UNAUDITED = requests("n").workload.map((load) => ({
  ...load,
  steps: load.steps.map((step) => ({ ...step, audit: false })),
}));

const RAFT = inSystem("raft", [
  {
    name: "u1",
    file: "raft.mjs",
    from: "      this.log = [];\n      this.#restore();",
    to: "      this.log = [];\n      this.commitIndex = this.applied = snapshot.index;",
    place: "this.commitIndex = this.applied = snapshot.index;",
    scenario: { ...requests("n", { until: "12s" }), duration: undefined },
    faults: [kill("n1", 2, 7), kill("n2", 10, 1), kill("n3", 11.5, 1)],
  },
  {
    name: "u2",
    file: "raft.mjs",
    from: `const isOwn = write.term === term;
      this.#answer(write.done, isOwn ? { status: "ok" } : { status: "refused", leader: this.leader });`,
    to: 'this.#answer(write.done, { status: "ok" });',
    also: [{ from: "const { term, key, value } = this.entryAt", to: "const { key, value } = this.entryAt" }],
    faults: [isolate("leader", 2, 0.7), isolate("leader", 4, 0.7), isolate("leader", 6, 0.7)],
  },
  {
    name: "u3",
    file: "raft.mjs",
    from: "values.sort((a, b) => b - a)[this.quorum - 2]",
    to: "Math.max(...values)",
    scenario: { workload: UNAUDITED, nodes: [{ ...RAFT_NODES, count: 5 }] },
    faults: [{ ...split("leader any-follower | rest", 3, 5), for: undefined }],
  },
  {
    name: "u4",
    file: "raft.mjs",
    from: "this.#commit(Math.min(commitIndex, lastNew));",
    to: "this.#commit(commitIndex);",
    scenario: { workload: UNAUDITED },
    faults: [kill("n1", 3, 2)],
  },
]);

const PLAIN = requests("s", { until: "10s" });
const SHARDKV = inSystem("shardkv", [
  {
    name: "u5",
    file: "common.mjs",
    from: "      this.#links.delete(address);\n",
    to: "",
    scenario: PLAIN,
    faults: [kill("s2", 5, 0.5)],
  },
  {
    name: "u6",
    file: "common.mjs",
    from: "  await file.sync();\n",
    to: "",
    scenario: PLAIN,
    faults: [kill("s", 7, 0.3), crash("s", 7.4, 0.3)],
  },
  {
    name: "u7",
    file: "store.mjs",
    from: "    for (let attempt = 1; ; attempt++) {",
    to: `    const shard = shardOf(command.key);
    if (command.op === "get" && this.#map[shard]?.replicas.includes(ADDRESS)) return shards[shard].read(command.key);
    for (let attempt = 1; ; attempt++) {`,
    place: 'if (command.op === "get" && this.#map[shard]?.replicas.includes(ADDRESS))',
    scenario: { ...PLAIN, promises: { fresh: true, within: "10s" } },
    faults: [split("s2 | s1 s3 ctl", 4, 5)],
  },
]);

const MINILOG = [
  {
    system: "minilog",
    name: "u8",
    file: "broker/replica.ts",
    from: "      if (last && seq === last.seq) return { offset: last.offset, epoch };\n",
    to: "",
    scenario: clients("log", { clients: 3, rate: "4/s", until: "20s" }),
    faults: [kill("broker-3", 5, 12)],
  },
  {
    system: "minilog-gateway",
    name: "u9",
    file: "broker/replica.ts",
    from: "Math.min(...ends)",
    to: "Math.max(...ends)",
    faults: [split("broker-1 | broker-2 broker-3 controller", 5, 14)],
  },
  {
    system: "minilog-group",
    name: "u10",
    file: "sdk/consumer.ts",
    from: "task.signal).finally(() => this.#running.delete(id));",
    to: "task.signal);",
    scenario: {
      ...clients("log", { target: "gateway", clients: 3, rate: "2/s", until: "25s" }),
      finally: [{ run: "./audit.mjs", wait: "5s", within: "25s" }],
    },
    faults: [kill("controller", 8, 11)],
  },
];

export const MISTAKES = [...RAFT, ...SHARDKV, ...MINILOG];
