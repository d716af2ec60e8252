name: sentinel-wait
about: A write now counts only once the replica has it, which the old primary can no longer confirm.
nodes:
  - { name: redis, program: redis-server, count: 2 }
  - name: sentinel
    program: redis-sentinel
    count: 3
    config: { monitor: redis, settings: { down-after-milliseconds: 2000, failover-timeout: 2000 } }
# WAIT protects only acknowledged writes. A reader may see another element that a failover then loses.
workload: [{ kind: set, client: ../../workloads/redis.js, target: redis, env: { COPIES: 1 }, durableReads: false }]
