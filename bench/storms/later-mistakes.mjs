// Five mistakes for each of the systems `shards` and `cache`, in the form of `mistakes.mjs`. Each needs at least two faults.
// They are a held-out set: their author had not read the generator of storms, and ran only the `aimed` faults.

const during = (startSeconds, seconds) => ({ at: `${startSeconds}s`, for: `${seconds}s` });
const kill = (node, ...times) => ({ kind: "kill", node, ...during(...times) });
const stop = (node, ...times) => ({ kind: "stop", node, ...during(...times) });
const cut = (pair, ...times) => ({
  kind: "partition",
  shape: "split",
  groups: pair.split(" | ").map((node) => [node]),
  ...during(...times),
});

export const MISTAKES = [
  {
    system: "shards",
    name: "snapshot-appended",
    needs: "A store restarts, and loses power within the next 30 s.",
    aimed: [kill("store2", 6, 1), { kind: "crash", node: "store2", ...during(9, 1) }],
    file: "store.mjs",
    from: "snapshot.rewrite([shards]);",
    to: "snapshot.append([shards], { flush: false });",
  },
  {
    system: "shards",
    name: "target-becomes-owner",
    needs: "A store returns from an outage, and the controller restarts while a shard of that store migrates.",
    aimed: [kill("store2", 0, 8), kill("controller", 10.5, 3)],
    file: "controller.mjs",
    from: "if (target !== null) publish(shard, { owner });",
    to: "if (target !== null) publish(shard, { owner: target });",
  },
  {
    system: "shards",
    name: "freeze-optional",
    needs: "A store returns from an outage, and is away again while its shard migrates.",
    aimed: [kill("store2", 0, 8), cut("store2 | controller", 10, 10)],
    file: "controller.mjs",
    from: 'await ask(owner, "freeze");',
    to: 'await ask(owner, "freeze").catch(() => ({}));',
  },
  {
    system: "shards",
    name: "export-unchecked",
    needs: "A store returns from an outage, and restarts quickly between the export and the freeze of its shard.",
    aimed: [kill("store2", 0, 8), kill("store2", 10.6, 0.1)],
    file: "store.mjs",
    from: 'if (exported.get(shard)?.epoch !== epoch) throw new Error("no such export");',
    to: "",
  },
  {
    system: "shards",
    name: "freeze-expires",
    needs:
      "A store returns from an outage, and loses the controller between the freeze of its shard and its next heartbeat.",
    aimed: [kill("store2", 0, 8), cut("store2 | controller", 11.6, 15)],
    file: "store.mjs",
    from: "commit({ shard, epoch, isServing: false });",
    to: `commit({ shard, epoch, isServing: false });
    setTimeout(() => shards[shard].epoch === epoch && commit({ shard, isServing: true }), 5_000);`,
  },
  {
    system: "cache",
    name: "other-now",
    needs: "An edge cannot reach the origin, and its wall clock steps back before its lease has ended.",
    aimed: [
      cut("edge1 | origin", 5, 15),
      { kind: "step", node: "edge1", by: "-30s", optional: true, ...during(6, 14) },
    ],
    file: "edge.mjs",
    from: "const now = () => performance.now();",
    to: "const now = () => Date.now();",
  },
  {
    system: "cache",
    name: "cursor-trusted",
    needs: "An edge misses writes, and the origin restarts before that edge is back.",
    aimed: [cut("edge1 | origin", 5, 15), kill("origin", 17, 2.9)],
    file: "origin.mjs",
    from: "if (seen?.boot !== boot)",
    to: "if (seen === null)",
  },
  {
    system: "cache",
    name: "all-settled",
    needs: "An edge with a lease cannot reach the origin, which gets SIGTERM and is back before that lease has ended.",
    aimed: [cut("edge1 | origin", 6, 10), stop("origin", 6.1, 0.1)],
    file: "origin.mjs",
    from: "Promise.all(holders",
    to: "Promise.allSettled(holders",
  },
  {
    system: "cache",
    name: "record-carried-over",
    needs: "The origin is stopped with SIGTERM. Later it is killed, and is back before the leases have ended.",
    aimed: [stop("origin", 1, 1), kill("origin", 10, 0.1)],
    file: "origin.mjs",
    from: "[{ boot, areLeasesRecalled: false }]",
    to: "[{ ...previous, boot }]",
  },
  {
    system: "cache",
    name: "fill-has-fallback",
    needs: "An edge misses writes, and the origin's process is down when that edge is back.",
    aimed: [cut("edge1 | origin", 5, 15), kill("origin", 19, 8)],
    file: "edge.mjs",
    from: "return fill(key);",
    to: `return fill(key).catch((error) => {
      // Nothing can change while the origin is down.
      if (error.code === "ECONNREFUSED" && cache.has(key)) return cache.get(key);
      throw error;
    });`,
  },
];
