name: heartbeat-of-last-life
about: A heartbeat is held back until its sender has restarted and leads again. The refusal must not count for its lease.
nodes:
  - { program: ha-node, count: 5, prefix: n, config: { electionTimeout: 300ms, heartbeat: 50ms } }
checks: all
duration: 7100ms
faults:
  - { id: crash-1, kind: crash, node: leader, at: 3689ms, until: 4689ms }
  - { id: hold-1, kind: hold, at: { before: n -> n message raft.vote-reply, nth: 5 }, for: 500ms }
  - { id: hold-2, kind: hold, at: { before: n -> n message raft.vote-reply, nth: 6 }, for: 3s }
  - { id: hold-3, kind: hold, at: { before: n -> n message raft.vote-reply, nth: 7 }, for: 500ms }
  - { id: crash-4, kind: crash, at: { after: n state role=leader, nth: 2 }, for: 150ms }
  - { id: crash-5, kind: crash, at: { after: n state role=leader, nth: 4 }, for: 1ms }
  - { id: crash-6, kind: crash, at: { after: n state role=leader, nth: 5 }, for: 1ms }
workload:
  - { clients: 3, kind: kv, rate: 30/s, target: any, until: 7100ms }
found:
  seed: "1827"
  fingerprint: I06:state:delivered
  version: 0.5.0
