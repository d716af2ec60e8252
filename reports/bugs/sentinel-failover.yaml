name: sentinel-async-seed-1-set-complete
about: "Shrunk from sentinel-async, seed 1, to 1 fault: partition. A primary that is cut off keeps acknowledging writes, and drops them when it becomes a replica."
nodes:
  - { name: redis, program: redis-server, count: 2 }
  - { name: sentinel, program: redis-sentinel, count: 3, config: { monitor: redis, settings: { down-after-milliseconds: 2000, failover-timeout: 2000 } } }
explore: { writeBack: true }
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [ [ redis1 ], [ sentinel2, sentinel3 ] ], at: 604ms, for: 4530ms }
workload:
  - { kind: set, client: ../../examples/workloads/redis.js, target: redis, clients: 10, until: 6900ms }
found:
  seed: "1"
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
