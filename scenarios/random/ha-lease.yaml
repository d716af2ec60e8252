# yaml-language-server: $schema=../../schema/scenario.json
name: ha-lease
about: >-
  A group in which nobody votes: who has the lease of a Redis is the primary. Each seed draws the lease, the clients, the network and what breaks.
  The Redis may be slow or out of reach; one that forgets its leases could promise nothing.
source: our own chaos
nodes:
  - { program: ha-node, count: 3, config: { durability: async, election: lease, leaseStore: redis1, leaseTtl: 2s } }
  - { program: redis, prefix: redis }
workload:
  - { clients: 4, kind: kv, rate: 12/s, target: any, keys: 3 }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  count: 1..6
  incidents: 0..2
  window: [2s, 14s]
  stragglers: true
  targets: [leader, any-follower]
  kinds: [partition, blackhole, crash, kill, pause]
  vary:
    nodes[0].count: [3, 3, 3, 4, 5]
    nodes[0].config.leaseTtl: [2s, 2s, 4s]
    nodes[0].config.detector: [null, null, adaptive, phi]
    nodes[0].config.strategy: [null, rollback_to_checkpoint]
    workload[0]: [{}, {}, { clients: 8, rate: 60/s }]
    network: [{}, { latency: { logNormal: null, uniform: { min: 1ms, max: 15ms } } }]
    plan.kinds:
      - [partition, blackhole, crash, kill, pause]
      - [pause, restart, slow, redis-slow, delay]
      - [hold, delay, jitter, loss, duplicate, reorder, pause]
      - [skew, step, drift, strobe, pause, blackhole]
explore: {}
checks: all
duration: 26s
