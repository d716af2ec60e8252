# yaml-language-server: $schema=../../schema/scenario.json
name: failures-at-once
about: >-
  Redis forgets the lock again and again while the OFD is cut off, so that several calls of one adapter are under way when the breaker
  opens, and fail after it. It recovers all the same.
source: nodeshift/opossum#385
nodes:
  - program: pos-adapter
    prefix: pos
    config: { syncInterval: 0s, failureThreshold: 3, recoveryTimeout: 5s, callTimeout: 2s }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, prefix: till, rate: 1/s, from: 3s, until: 22s }
  - kind: receipts
    prefix: cashier
    config:
      receipts: 0
      syncAt: [5.5s, 6s, 6.5s, 7s, 7.5s, 8s, 8.5s, 9s, 9.5s, 10s, 10.5s, 11s, 11.5s, 12s]
  - kind: receipts
    prefix: manager
    config:
      receipts: 0
      syncAt:
        [13s, 13.8s, 14.6s, 15.4s, 16.2s, 17s, 17.8s, 18.6s, 19.4s, 20.2s, 21s, 21.8s, 22.6s, 23.4s, 24.2s, 25s, 25.8s]
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { id: cut, kind: partition, shape: split, groups: [[pos1], [ofd1]], at: 5s, until: 12.5s }
  - { id: first, kind: redis-flush, at: [6s, 8s] }
  - { id: second, kind: redis-flush, at: [8.2s, 10s] }
  - { id: third, kind: redis-flush, at: [10.2s, 12s] }
checks: all
expect:
  - { node: pos1, state: { "breaker>ofd": open }, within: 7.5s, after: cut.start }
  - { node: pos1, state: { "breaker>ofd": closed, buffer: drained }, within: 14s, after: cut.stop }
duration: 28s
