// Three mistakes for each system in `systems`. Each replaces one text of one file, and `needs` says what exposes it.
// The `aimed` faults are written to expose it, for `--aimed`. The measurement itself never uses them.

const during = (startSeconds, seconds) => ({ at: `${startSeconds}s`, for: `${seconds}s` });
const kill = (node, ...times) => ({ kind: "kill", node, ...during(...times) });
/** Widens a gap between two steps, so that another fault can hit it. */
const slowDisk = (node, ...times) => ({ kind: "disk-slow", node, syncBy: "2s", ...during(...times) });

function split(sides, ...times) {
  const groups = sides.split(" | ").map((side) => side.split(" "));
  return { kind: "partition", shape: "split", groups, ...during(...times) };
}

export const MISTAKES = [
  {
    system: "chain",
    name: "unsynced-config",
    needs: "The chain changes, and the master later loses power.",
    aimed: [kill("s1", 0, 15), { kind: "crash", node: "master", ...during(25, 1) }],
    file: "master.mjs",
    from: "journal.append([config]);",
    to: "journal.append([config], { flush: false });",
  },
  {
    system: "chain",
    name: "promotes-joiner",
    needs: "A server is removed, and it returns while the others are silent.",
    aimed: [kill("s1", 0, 25), kill("s2", 24, 20), kill("s3", 24, 20)],
    file: "master.mjs",
    from: "if (chain.every(({ id }) => id === config.joining)) return;",
    to: `if (chain.length === 0) return;
  if (chain[0].id === config.joining) return publish({ chain, joining: null });`,
  },
  {
    system: "chain",
    name: "forgets-leases",
    needs: "The master restarts while the tail, which still has a lease, cannot reach it.",
    aimed: [split("s3 | master", 0, 10), kill("master", 0.1, 0.1)],
    file: "master.mjs",
    from: "new Map(SERVERS.map((id) => [id, performance.now()]))",
    to: "new Map()",
  },
  {
    system: "quorum",
    name: "hint-overwrites",
    needs: "Replicas miss a write, and others miss a later one before the hints arrive.",
    aimed: [split("r1 r2 | r3 r4 r5", 0, 9), split("r1 r2 r3 | r4 r5", 9, 8), kill("r3", 17, 15)],
    file: "replica.mjs",
    from: "hint: merge,",
    to: "hint: ({ key, entry }) => (store(key, entry), entry),",
  },
  {
    system: "quorum",
    name: "counts-twice",
    needs: "Two replicas are a minority, and the answers between them are late or duplicated.",
    aimed: [split("r1 r2 | r3 r4 r5", 0, 15), { kind: "duplicate", rate: "50%", ...during(0, 15) }],
    file: "replica.mjs",
    from: "if (!silent.delete(from)) return;",
    to: "silent.delete(from);",
  },
  {
    system: "quorum",
    name: "majority-of-living",
    needs: "Two replicas are away for 10 s, and a third then changes to their side.",
    aimed: [split("r1 r2 r3 | r4 r5", 0, 12), split("r1 r2 | r3 r4 r5", 12, 8)],
    file: "replica.mjs",
    from: "const quorum = MAJORITY;",
    to: `const living = PEERS.filter(isUp).length + 1;
  const quorum = living < MAJORITY ? MAJORITY : Math.floor(living / 2) + 1;`,
  },
  {
    system: "bank",
    name: "recovery-sends-once",
    needs: "A shard misses a commit, and the coordinator restarts before that shard is back.",
    aimed: [slowDisk("coordinator", 0, 4), kill("shard1", 3, 10), kill("coordinator", 6, 1)],
    file: "coordinator.mjs",
    from: "for (const id of committed.keys()) finish(id);",
    to: "for (const id of committed.keys()) finish(id).then(() => forget(id));",
  },
  {
    system: "bank",
    name: "recovers-without-locks",
    needs: "A shard restarts with a prepared transfer, and cannot reach the coordinator at that moment.",
    aimed: [slowDisk("coordinator", 0, 4), kill("shard1", 3, 3), split("shard1 | coordinator", 5, 4.5)],
    file: "shard.mjs",
    from: "prepared.forEach(lock);",
    to: "",
  },
  {
    system: "bank",
    name: "checkpoint-drops-prepared",
    needs: "A shard restarts with a prepared transfer that commits, and later restarts again.",
    aimed: [slowDisk("coordinator", 0, 4), kill("shard1", 3, 3), kill("shard1", 12, 1)],
    file: "shard.mjs",
    from: ", ...prepared.values()]",
    to: "]",
  },
  {
    system: "queue",
    name: "stale-takeover",
    needs: "The backup is dropped, and the primary loses its lease before the backup has caught up.",
    aimed: [kill("q2", 0, 40), kill("q1", 39, 30)],
    file: "broker.mjs",
    from: "if (!hasAllData) return;",
    to: "",
  },
  {
    system: "queue",
    name: "listed-before-copy",
    needs: "The backup is dropped, and the primary fails while it takes the backup back.",
    aimed: [kill("q2", 0, 30), slowDisk("redis", 29, 8), kill("q1", 32, 30)],
    file: "broker.mjs",
    from: "await copy();\n  await changeView(current, PEER);",
    to: "await changeView(current, PEER);\n  await copyOrGoAlone();",
  },
  {
    system: "queue",
    name: "unsaved-when-alone",
    needs: "The backup is dropped, and the primary then restarts.",
    aimed: [kill("q2", 0, 40), kill("q1", 35, 1)],
    file: "broker.mjs",
    from: `save({ epoch: view.epoch, sequence: state.sequence + 1, items: update(state.items) });
    if (view.backup !== null) await copyOrGoAlone();`,
    to: `state = { epoch: view.epoch, sequence: state.sequence + 1, items: update(state.items) };
    if (view.backup === null) return;
    save(state);
    await copyOrGoAlone();`,
  },
];
