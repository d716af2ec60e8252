# yaml-language-server: $schema=../../schema/scenario.json
name: pos-hanging
about: >-
  The OFD hangs for ten seconds, while cashiers ask for a sync again and again. Each seed draws when somebody flushes or restarts the Redis,
  so that calls of several syncs are under way when the breaker opens. Most faults of a storm are too short for that.
source: our own chaos
nodes:
  - program: pos-adapter
    prefix: pos
    config: { syncInterval: 0s, lockTtl: 10s, callTimeout: 2s, recoveryTimeout: 3s, failureThreshold: 1 }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, prefix: till, rate: 3/s, from: 1s, until: 14s }
  - kind: receipts
    prefix: cashier
    config:
      { receipts: 0, syncAt: [3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s, 11s, 12s, 13s, 15s, 16s, 17s, 18s, 19s, 20s, 21s, 22s] }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { kind: blackhole, node: ofd1, at: 3s, until: 13s }
plan:
  count: 0
  incidents: 3..6
  window: [3s, 13s]
  vary:
    nodes[0].config.callTimeout: [2s, 5s]
    nodes[0].config.failureThreshold: [1, 2]
checks: all
duration: 40s
