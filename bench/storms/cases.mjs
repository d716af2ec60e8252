// The correct systems of the benchmark, and their mistakes. Each system has its scenario without faults.
// `folder` is copied for each case, and the scenario is written into its subfolder `home`. `edits` change the correct system too.
import { join } from "node:path";
import { MISTAKES as OF_CAUSES } from "../causes/mistakes.mjs";
import { SYSTEMS as CAUSES } from "../causes/systems.mjs";
import { MISTAKES as LATER } from "./later-mistakes.mjs";
import { MISTAKES as OWN } from "./mistakes.mjs";

const own = (name) => ({
  folder: join(import.meta.dirname, "systems"),
  home: name,
  scenario: { extends: "./scenario.yaml", incidents: null },
});

/** A system of `bench/causes`, whose storms choose the length of its load. */
function borrow(name, more = {}) {
  const { folder, home, scenario } = CAUSES[name];
  const { duration: _, workload, ...rest } = scenario;
  return { folder, home, scenario: { ...rest, workload: workload.map(({ until: _, ...load }) => load), ...more } };
}

const before = (text, added) => ({ file: "raft.mjs", from: text, to: `${added}\n${text}` });

/** The invariants of the Raft paper's Figure 3. */
const RAFT_ASSERTIONS = [
  before("const ELECTION_TICKS", 'import { agree, always } from "faultline/components/assertions";'),
  before('    this.role = "leader";', "    agree(`the leader of term ${this.term}`, this.id);"),
  before("      if (key !== undefined) this.data", "      agree(`entry ${this.applied}`, term);"),
  before("    this.log.splice(from -", '    always(from > this.commitIndex, "no committed entry is replaced");'),
  before(
    "    this.data = new Map(this.s",
    '    always(this.snapshot.index >= this.commitIndex, "no commit is undone");',
  ),
];

function raft(count) {
  const nodes = [{ ...CAUSES.raft.scenario.nodes[0], count }];
  return { ...borrow("raft", { nodes }), edits: RAFT_ASSERTIONS };
}

/**
 * Its rule of one owner reads what the workers print. So a worker must print the end of its lease also while a poll hangs, and gets no
 * pause, in which it can print nothing.
 */
function group() {
  const keys = { finally: [{ run: "./audit.mjs", wait: "5s", within: "40s" }], explore: { without: ["pauses"] } };
  const revoke = 'logger.info({ partition, position }, "partition revoked")';
  const watch = `const watch = setInterval(() => owned() || (clearInterval(watch), ${revoke}), 500);`;
  const edits = [
    { file: "sdk/consumer.ts", from: `${revoke};`, to: `clearInterval(watch);\n    ${revoke};` },
    { file: "sdk/consumer.ts", from: "while (owned()) {", to: `${watch}\n    while (owned()) {` },
  ];
  return { ...borrow("minilog-group", keys), edits };
}

export const SYSTEMS = {
  chain: own("chain"),
  quorum: own("quorum"),
  bank: own("bank"),
  queue: own("queue"),
  shards: own("shards"),
  cache: own("cache"),
  minilog: borrow("minilog"),
  "minilog-group": group(),
  raft: raft(3),
  "raft-of-five": raft(5),
};

function take(system, names) {
  return names.map((name) => {
    const { file, from, to, also } = OF_CAUSES.find((mistake) => mistake.name === name);
    return { system, name, file, from, to, also };
  });
}

const inRaft = (name, from, to) => ({ system: "raft", name, file: "raft.mjs", from, to });

export const MISTAKES = [
  ...OWN,
  ...LATER,
  ...take("minilog", [
    "ack-before-replication",
    "unclean-election",
    "no-truncation",
    "unsynced-segment",
    "new-sequence-on-retry",
    "read-past-watermark",
  ]),
  {
    system: "minilog",
    name: "torn-tail-kept",
    file: "broker/segment-log.ts",
    from: "      this.#segments.push(segment);\n      await this.#cut(segment);",
    to: "      this.#segments.push(segment);",
  },
  ...take("minilog-group", ["commit-before-processing", "zombie-consumer", "wall-clock-session"]),
  ...take("raft", ["match-from-length", "read-unconfirmed"]),
  inRaft("read-before-noop", "    if (this.termAt(this.commitIndex) !== this.term) return;\n", ""),
  inRaft("late-append-truncates", "entries.findIndex(({ term }, i) => this.termAt(prev + 1 + i) !== term)", "0"),
  inRaft("stale-snapshot", "if (isKnown) this.#commit", "if (false) this.#commit"),
  inRaft("old-vote-counted", "    if (term !== this.term) return;\n", ""),
  { ...inRaft("vote-counted-twice", "    if (this.#votes.includes(from)) return;\n", ""), system: "raft-of-five" },
];
