# yaml-language-server: $schema=../../schema/scenario.json
name: ha-lease-cuts
about: >-
  A primary with a short lease in a Redis is cut off again and again, often for longer than that lease.
source: our own chaos
nodes:
  - { program: ha-node, count: 3, config: { durability: async, election: lease, leaseStore: redis1, leaseTtl: 2s } }
  - { program: redis, prefix: redis }
workload:
  - { clients: 2, kind: kv, rate: 6/s, target: any, keys: 3 }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  window: [2s, 22s]
  targets: [leader]
  kinds: [partition, blackhole]
explore: {}
checks: all
duration: 34s
