# yaml-language-server: $schema=../../schema/scenario.json
name: crowd-at-half-open
about: >-
  Redis forgets the lock while a probe of the breaker is under way, so that a second sync of the same adapter gets it and would call the
  OFD too. One probe at a time is let through.
source: nodeshift/opossum#119; takapi327/ldbc#731
nodes:
  - { program: pos-adapter, prefix: pos, config: { syncInterval: 500ms, recoveryTimeout: 10s, callTimeout: 5s } }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, prefix: till, rate: 2/s, from: 2s, until: 30s }
  - kind: receipts
    clients: 4
    prefix: cashier
    config:
      receipts: 0
      syncAt: [5s, 5.5s, 6s, 6.5s, 7s, 16s, 16.5s, 17s, 17.5s, 18s, 18.5s, 19s, 19.5s, 20s, 20.5s, 21s, 21.5s, 22s]
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { id: failing, kind: ofd-fails, at: [4s, 5s], until: 10s }
  - { id: slow, kind: ofd-slow, by: 3s, at: 11s, until: 24s }
  - { id: amnesia, kind: redis-flush, at: [16s, 21s] }
checks: all
expect:
  - { node: pos1, state: { "breaker>ofd": closed, buffer: drained }, within: 60s, after: slow.stop }
duration: 90s
