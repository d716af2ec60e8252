name: healthy-by-snapshot
about: A fenced member catches up by a snapshot, which its slow disk has not synced yet.
nodes:
  - {
      program: ha-node,
      count: 5,
      config:
        {
          electionTimeout: 300ms,
          heartbeat: 50ms,
          detector: adaptive,
          reads: read-index,
          snapshotEntries: 3,
          batchMax: 2,
          windowMax: 1,
          partSize: 256,
          isolation: true,
        },
    }
network: { latency: { constant: 10ms } }
checks: all
duration: 7800ms
faults:
  - { id: disk-slow, kind: disk-slow, node: leader, syncBy: 400ms, at: 2s, for: 1s }
  - { id: partition-1, kind: partition, shape: split, groups: [[n2], [n5]], at: 1600ms, for: 1s }
  - { id: partition-2, kind: partition, shape: one-way, a: [n1], b: [n2, n3, n4], at: 3859ms, for: 500ms }
  - { id: loss-1, kind: loss, links: [[n3, n5]], both: true, rate: 1%, at: 5s, for: 1ms, optional: true }
  - { id: disk-slow-1, kind: disk-slow, nodes: [n1, n4, n5], syncBy: 50ms, at: 7253ms, for: 710ms }
workload:
  - { clients: 12, kind: kv, rate: 60/s, target: any, keys: 3, until: 7800ms }
found:
  seed: "82"
  fingerprint: I16:state:timer
  version: 0.5.0
