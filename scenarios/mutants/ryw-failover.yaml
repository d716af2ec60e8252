# yaml-language-server: $schema=../../schema/scenario.json
name: ryw-failover
about: >-
  The primary is cut off from its replicas and goes on acknowledging writes for as long as its lease lasts; the next one has not got
  them and gives their numbers to others. Sessions that wrote them are told so by whichever node they ask, and are never shown the
  other transactions instead.
nodes:
  - { program: ryw-proxy, count: 3, config: { proxy: { monotonicReads: true, readTimeout: 1s } } }
workload:
  - { kind: sessions, clients: 6, rate: 120/s, keys: 1, from: 1s, config: { reads: 2 } }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { id: cut, kind: partition, shape: isolate, node: leader, at: [4s, 5s], for: 6s }
  - { id: again, kind: partition, shape: isolate, node: leader, at: [14s, 15s], for: 6s }
  - { id: dead, kind: restart, node: leader, how: crash, down: 3s, at: [24s, 25s] }
# The rules about what sessions see. proxied-requests-end would report a wrong decision of a proxy before a session sees it.
checks: [read-your-writes, monotonic-reads, no-lost-ack, replica-lineage, no-uncaught-exception]
duration: 35s
