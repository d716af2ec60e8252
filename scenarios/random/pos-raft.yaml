# yaml-language-server: $schema=../../schema/scenario.json
name: pos-raft
about: >-
  Tills' adapters that keep one buffer together and grant the sync lock themselves. Each seed draws breaker and lock, the network and what breaks.
source: our own chaos
nodes:
  - program: pos-adapter
    count: 3
    prefix: pos
    config:
      buffer: replicated
      lock: raft
      syncInterval: 500ms
      lockTtl: 2s
      callTimeout: 500ms
      recoveryTimeout: 3s
      failureThreshold: 3
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, clients: 3, prefix: till, target: all, rate: 2/s, from: 1s, until: 14s }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  count: 1..5
  window: [2s, 16s]
  stragglers: true
  targets: [leader, any-follower, ofd1]
  vary:
    nodes[0].config.announce: [null, true]
    nodes[0].config.snapshotEntries: [null, 5]
    nodes[0].config.batchMax: [null, 2]
    nodes[0].config.capacity: [null, null, 5]
    nodes[0].config.maxOffset: [null, 1s, 100ms]
    network: [{}, { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }]
    plan.kinds:
      - null
      - [ofd-fails, ofd-slow, ofd-timeout-after-accept, crash, pause]
      - [delay, hold, loss, pause, partition, ofd-slow, step]
explore: {}
checks: all
duration: 40s
