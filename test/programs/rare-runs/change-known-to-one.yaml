name: change-known-to-one
about: Only a leader that nobody hears has the end of a change of members, so the others still need both majorities.
nodes:
  - {
      program: ha-node,
      count: 5,
      config:
        {
          electionTimeout: 300ms,
          heartbeat: 50ms,
          strategy: rollback_to_checkpoint,
          reads: read-index,
          snapshotEntries: 8,
          isolation: true,
          guard: { interval: 5, poll: 100ms },
          watchdog: 1s,
          witnesses: [n2],
        },
    }
network: { latency: { constant: 10ms } }
checks: all
duration: 10100ms
faults:
  - { id: drift-3, kind: drift, node: leader, ppm: 16, at: 5386ms, until: 7s }
  - { id: crash-1, kind: crash, nodes: [all], at: 3707ms, until: 3837ms }
  - { id: order-1, kind: order, node: leader, order: { type: raft.reconfigure, remove: [n3] }, at: 1831ms }
  - { id: order-2, kind: order, node: leader, order: { type: raft.reconfigure, addVoters: [n3] }, at: 5372ms }
  - { id: order-3, kind: order, node: leader, order: { type: raft.reconfigure, addVoters: [n3] }, at: 7s }
  - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 2318ms, until: 3098ms }
  - { id: crash-2, kind: crash, node: leader, at: 2971ms, until: 3908ms }
  - { id: partition-2, kind: partition, shape: mute, nodes: [minority], at: 7001ms, until: 10s }
  - { id: skew-4, kind: skew, node: callee, at: { before: c -> n message kv.request, nth: 517 }, offset: -1s, for: 3s }
  - { id: disk-stuck-1, kind: disk-stuck, at: { before: n disk sync raft/log, nth: 563 }, for: 500ms }
  - { id: disk-stuck-2, kind: disk-stuck, at: { before: n disk append raft/log, nth: 581 }, for: 500ms }
  - { id: skew-8, kind: skew, at: { before: n state writable=no, nth: 8 }, offset: +1s, for: 3s }
  - { id: skew-9, kind: skew, at: { before: n -> n message raft.pre-vote-reply, nth: 5 }, offset: +1s, for: 3s }
  - {
      id: skew-10,
      kind: skew,
      node: callee,
      at: { before: n -> n message raft.pre-vote-reply, nth: 6 },
      offset: -1300ms,
      for: 3s,
    }
  - { id: hold-1, kind: hold, at: { before: n -> n message detector.ack, nth: 272 }, for: 3s }
workload:
  - { clients: 30, kind: kv, rate: 300/s, target: any, keys: 3, until: 7s, config: { operationTimeout: 250ms } }
found:
  seed: "1413"
  fingerprint: I41:overdue
  version: 0.5.0
