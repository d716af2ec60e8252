# yaml-language-server: $schema=../../schema/scenario.json
name: lock-failover
about: >-
  Redis fails over to a replica that lacks ten seconds of writes: the lock as it is held and its counter are forgotten. Whoever is granted
  the lock then has a larger fencing number than everybody before.
source: Jepsen, Redis Sentinel
nodes:
  - { program: pos-adapter, count: 3, prefix: pos, config: { buffer: replicated, lockTtl: 5s, syncInterval: 500ms } }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, clients: 3, prefix: till, target: all, rate: 5/s, from: 3s, until: 30s }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { id: slow, kind: ofd-slow, by: 100ms, at: 1s, until: 40s }
  - { id: failover, kind: redis-failover, lose: 10s, at: [15s, 20s], for: 2s }
checks: all
expect:
  - { all-of: [pos1, pos2, pos3], state: { buffer: drained }, by: 50s, lasting: 5s }
duration: 60s
explore: { allow: [data-loss] }
