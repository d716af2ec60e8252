# yaml-language-server: $schema=../../schema/scenario.json
name: pos-till
about: >-
  One till that keeps its receipts itself, with cashiers who ask for a sync again and again. Each seed draws when somebody flushes or restarts the Redis, so
  that calls of several syncs meet at the breaker, and how the OFD fails: it refuses, hangs, or answers late.
source: our own chaos
nodes:
  - program: pos-adapter
    prefix: pos
    config: { syncInterval: 500ms, lockTtl: 10s, callTimeout: 2s, recoveryTimeout: 3s, failureThreshold: 3 }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, prefix: till, rate: 3/s, from: 1s, until: 16s }
  - kind: receipts
    prefix: cashier
    config: { receipts: 0, syncAt: [2s, 3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s, 11s, 12s, 13s, 14s, 15s, 16s, 18s, 20s, 25s] }
  - kind: receipts
    prefix: manager
    config:
      {
        receipts: 0,
        syncAt: [2.4s, 3.3s, 4.4s, 5.3s, 6.4s, 7.3s, 8.4s, 9.3s, 10.4s, 11.3s, 12.4s, 13.3s, 14.4s, 15.3s],
      }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  count: 2..6
  incidents: 2..8
  window: [2s, 16s]
  stragglers: true
  targets: [ofd1]
  kinds: [ofd-slow, ofd-fails, blackhole]
  vary:
    nodes[0].config.syncInterval: [500ms, 0s]
    nodes[0].config.callTimeout: [2s, 2s, 5s]
    nodes[0].config.failureThreshold: [1, 3, 3]
    nodes[0].config.successThreshold: [1, 2, 3]
    nodes[0].config.retriesMax: [null, 3]
    nodes[0].config.batchMax: [null, 2]
    nodes[0].config.capacity: [null, null, 5]
    nodes[0].config.recoveryTimeout: [3s, 1s]
    # An OFD that fails every other call opens and closes the breaker again and again.
    faults: [[], [], [{ kind: ofd-fails, share: 50%, at: 2s, until: 16s, optional: true }]]
    plan.kinds:
      - [ofd-slow, ofd-fails, blackhole]
      - [ofd-slow, ofd-fails]
      - [ofd-slow, ofd-timeout-after-accept, ofd-duplicate-delivery, step, skew]
explore: {}
checks: all
duration: 40s
