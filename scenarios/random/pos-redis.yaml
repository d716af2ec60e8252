# yaml-language-server: $schema=../../schema/scenario.json
name: pos-redis
about: >-
  Tills' adapters that send their receipts under a Redis lock. Each seed draws where receipts wait, how breaker and lock are set, who asks for
  syncs by hand, and what breaks; outages last long enough to open the breaker.
source: our own chaos
nodes:
  - program: pos-adapter
    count: 3
    prefix: pos
    config:
      buffer: replicated
      syncInterval: 500ms
      lockTtl: 2s
      callTimeout: 500ms
      recoveryTimeout: 3s
      failureThreshold: 3
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, clients: 2, prefix: till, target: all, rate: 2/s, from: 1s, until: 16s }
  - { kind: receipts, clients: 2, prefix: cashier, target: all, config: { receipts: 0 } }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  count: 1..6
  incidents: 0..5
  window: [2s, 18s]
  stragglers: true
  targets: [pos1, redis1, ofd1, random(1), random(1)]
  vary:
    # Tills that share a lock share a buffer too: by it they agree on what a Redis without memory may grant.
    nodes[0]: [{}, {}, { count: 4 }, { count: 1, config: { buffer: own } }, { count: 1, config: { buffer: own } }]
    nodes[0].config.announce: [null, true]
    nodes[0].config.batchMax: [null, 2]
    nodes[0].config.syncInterval: [500ms, 500ms, 2s, 0s]
    nodes[0].config.callTimeout: [500ms, 2s]
    nodes[0].config.lockTtl: [2s, 10s]
    nodes[0].config.lockWait: [null, 5s]
    nodes[0].config.retriesMax: [null, null, 3]
    nodes[0].config.maxOffset: [null, 1s]
    nodes[0].config.failureThreshold: [3, 1, 1, 5]
    nodes[0].config.successThreshold: [null, 1, 3]
    # While the OFD's clock is ahead, the tills share its millisecond, and only their counters order the timestamps.
    nodes[2].clock: [null, null, { offset: 300ms }]
    workload[0]: [{}, { rate: 8/s }]
    workload[1].config.syncAt:
      - [20s]
      - [3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s, 11s, 12s, 13s, 14s, 15s, 16s, 17s, 18s, 19s, 20s, 22s, 24s]
      - [3s, 3.5s, 4s, 4.5s, 5s, 5.5s, 6s, 6.5s, 7s, 7.5s, 8s, 8.5s, 9s, 9.5s, 10s, 10.5s, 11s, 11.5s, 12s]
      - [4s, 4.2s, 4.4s, 8s, 8.2s, 8.4s, 12s, 12.2s, 12.4s, 16s, 16.2s, 16.4s, 20s, 22s]
    network: [{}, { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1%, duplicate: 1%, reorder: 5% }]
    plan.kinds:
      - null
      - [ofd-fails, ofd-slow, ofd-timeout-after-accept, redis-down]
      - [redis-failover, redis-down, redis-slow, ofd-slow, pause, partition]
      - [step, skew, crash, kill, ofd-slow, ofd-duplicate-delivery]
      - [delay, hold, loss, pause, partition, ofd-fails]
    # The services alone break, again and again, while the tills run.
    plan: [{}, {}, { targets: [redis1, ofd1], kinds: [restart-loop, blackhole, ofd-slow], count: 3..8 }]
explore: {}
checks: all
duration: 45s
