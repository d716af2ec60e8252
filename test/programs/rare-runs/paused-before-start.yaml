name: paused-before-start
about: A node is paused before its failure detector starts, and a peer fails soon after that.
nodes:
  - {
      program: ha-node,
      count: 5,
      config:
        {
          durability: async,
          isolation: true,
          electionTimeout: 300ms,
          heartbeat: 50ms,
          detector: phi,
          retention: 1s,
          batchMax: 2,
          windowMax: 2,
          partSize: 128,
          guard: { interval: 5, poll: 100ms },
          promotion: isolate,
          witnesses: [n3],
          halt: { ttl: 500ms, acquireTimeout: 2s, sweep: 100ms, keep: 200ms },
        },
    }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
checks: all
duration: 3200ms
faults:
  - { id: partition-1, kind: partition, shape: isolate, node: leader, at: 1500ms, until: 2500ms }
  - { id: wipe-1, kind: wipe, node: leader, at: 2300ms, until: 3193ms }
  - { id: kill-1, kind: kill, at: { after: n state position=*/*, nth: 16 }, for: 300ms }
  - { id: pause-1, kind: pause, at: { before: n disk sync raft/log, nth: 20 }, for: 100ms }
  - { id: kill-2, kind: kill, at: { after: n state replica=asking, nth: 6 }, for: 100ms }
  - { id: kill-3, kind: kill, at: { after: n state fence=open, nth: 8 }, for: 300ms }
  - { id: pause-2, kind: pause, at: { after: n state health=healthy, nth: 8 }, for: 500ms }
  - { id: pause-3, kind: pause, at: { after: n state fence=open, nth: 9 }, for: 800ms }
workload:
  - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 3, config: {}, until: 3200ms }
found:
  seed: "887"
  fingerprint: I18:state:timer
  version: 0.5.0
