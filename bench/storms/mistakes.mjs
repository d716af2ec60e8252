// Three mistakes for each system in `systems`. Each replaces one text of one file, and `needs` names its faults.
export const MISTAKES = [
  {
    system: "chain",
    name: "unsynced-config",
    needs: "The chain changes, and the master later loses power.",
    file: "master.mjs",
    from: "journal.append([config]);",
    to: "journal.append([config], { flush: false });",
  },
  {
    system: "chain",
    name: "promotes-joiner",
    needs: "A server is removed, and it returns while the others are silent.",
    file: "master.mjs",
    from: "if (chain.every(({ id }) => id === config.joining)) return;",
    to: `if (chain.length === 0) return;
  if (chain[0].id === config.joining) return publish({ chain, joining: null });`,
  },
  {
    system: "chain",
    name: "forgets-leases",
    needs: "The master restarts while the tail, which still has a lease, cannot reach it.",
    file: "master.mjs",
    from: "new Map(SERVERS.map((id) => [id, performance.now()]))",
    to: "new Map()",
  },
  {
    system: "quorum",
    name: "hint-overwrites",
    needs: "Replicas miss a write, and others miss a later one before the hints arrive.",
    file: "replica.mjs",
    from: "hint: merge,",
    to: "hint: ({ key, entry }) => (store(key, entry), entry),",
  },
  {
    system: "quorum",
    name: "counts-twice",
    needs: "Two replicas are a minority, and the answers between them are late or duplicated.",
    file: "replica.mjs",
    from: "if (!silent.delete(from)) return;",
    to: "silent.delete(from);",
  },
  {
    system: "quorum",
    name: "majority-of-living",
    needs: "Two replicas are away for 10 s, and a third then changes to their side.",
    file: "replica.mjs",
    from: "const quorum = MAJORITY;",
    to: `const living = PEERS.filter(isUp).length + 1;
  const quorum = living < MAJORITY ? MAJORITY : Math.floor(living / 2) + 1;`,
  },
  {
    system: "bank",
    name: "recovery-sends-once",
    needs: "A shard misses a commit, and the coordinator restarts before that shard is back.",
    file: "coordinator.mjs",
    from: "for (const id of committed.keys()) finish(id);",
    to: "for (const id of committed.keys()) finish(id).then(() => forget(id));",
  },
  {
    system: "bank",
    name: "recovers-without-locks",
    needs: "A shard restarts with a prepared transfer, and cannot reach the coordinator at that moment.",
    file: "shard.mjs",
    from: "prepared.forEach(lock);",
    to: "",
  },
  {
    system: "bank",
    name: "checkpoint-drops-prepared",
    needs: "A shard restarts with a prepared transfer that commits, and later restarts again.",
    file: "shard.mjs",
    from: ", ...prepared.values()]",
    to: "]",
  },
  {
    system: "queue",
    name: "stale-takeover",
    needs: "The backup is dropped, and the primary loses its lease before the backup has caught up.",
    file: "broker.mjs",
    from: "if (!hasAllData) return;",
    to: "",
  },
  {
    system: "queue",
    name: "listed-before-copy",
    needs: "The backup is dropped, and the primary fails while it takes the backup back.",
    file: "broker.mjs",
    from: "await copy();\n  await changeView(current, PEER);",
    to: "await changeView(current, PEER);\n  await copyOrGoAlone();",
  },
  {
    system: "queue",
    name: "unsaved-when-alone",
    needs: "The backup is dropped, and the primary then restarts.",
    file: "broker.mjs",
    from: `save({ epoch: view.epoch, sequence: state.sequence + 1, items: update(state.items) });
    if (view.backup !== null) await copyOrGoAlone();`,
    to: `state = { epoch: view.epoch, sequence: state.sequence + 1, items: update(state.items) };
    if (view.backup === null) return;
    save(state);
    await copyOrGoAlone();`,
  },
];
