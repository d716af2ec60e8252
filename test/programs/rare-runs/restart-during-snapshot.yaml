name: restart-during-snapshot
about: A replica loses its power after it has received the first parts of a snapshot.
nodes:
  - {
      program: ha-node,
      count: 3,
      config:
        {
          durability: async,
          isolation: true,
          electionTimeout: 300ms,
          heartbeat: 50ms,
          detector: phi,
          strategy: rollback_to_checkpoint,
          partSize: 128,
        },
    }
network: { latency: { constant: 10ms } }
checks: all
duration: 12100ms
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [[n3], [n1]], at: 3s, until: 5060ms }
  - { id: crash-1, kind: crash, node: random(1), at: 4500ms, until: 6697ms }
  - { id: crash-2, kind: crash, node: n2, at: 6878ms, until: 6879ms }
workload:
  - { clients: 1, kind: kv, rate: 8/s, target: any, keys: 20, config: { readPercent: 50 }, until: 12100ms }
found:
  seed: "11"
  fingerprint: I50:overdue
  version: 0.14.0
