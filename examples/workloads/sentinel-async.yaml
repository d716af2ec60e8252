name: sentinel-async
about: A primary that is cut off keeps acknowledging writes, and drops them when it becomes a replica.
nodes:
  - { name: redis, program: redis-server, count: 2 }
  - name: sentinel
    program: redis-sentinel
    count: 3
    config: { monitor: redis, settings: { down-after-milliseconds: 2000, failover-timeout: 2000 } }
workload: [{ kind: set, client: ./redis.js, target: redis }]
faults: [{ kind: partition, shape: split, groups: [[redis1], [redis2, sentinel]], at: 3s, for: 8s }]
