name: claim-between-polls
about: A late ping brings a claim back, and the next one ends it before the node polls.
nodes:
  - {
      program: ha-node,
      count: 7,
      config:
        {
          electionTimeout: 300ms,
          heartbeat: 50ms,
          detector: phi,
          reads: read-index,
          snapshotEntries: 8,
          partSize: 256,
          guard: { interval: 5, poll: 100ms },
          watchdog: 1s,
          witnesses: [n2],
        },
    }
network: { latency: { uniform: { min: 1ms, max: 15ms } } }
checks: all
duration: 10800ms
faults:
  - { id: pause-1, kind: pause, node: n6, at: { before: c1 -> n1 message kv.request, nth: 2 }, for: 1s }
  - { id: disk-slow-2, kind: disk-slow, nodes: [n7], syncBy: 100ms, at: 5s, for: 1s }
  - { id: pause-3, kind: pause, node: n3, at: 7038ms, for: 920ms }
  - {
      id: jitter-1,
      kind: jitter,
      links:
        [[n4, n1], [n4, n2], [n4, n7], [n1, n7], [n2, n5], [n3, n5], [n3, n6], [n3, n7], [n5, n6], [n5, n7], [n6, n7]],
      both: true,
      upTo: 310ms,
      at: 8796ms,
      for: 1680ms,
    }
workload:
  - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 3, until: 10800ms }
found:
  seed: "1790"
  fingerprint: I17:overdue
  version: 0.5.0
