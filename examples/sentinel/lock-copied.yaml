name: lock-copied
about: The same failover. A worker now waits until the replica has its lock, which the old primary can no longer confirm.
nodes:
  - name: worker
    run: ./worker.js
    count: 2
    env: { SENTINELS: "sentinel1,sentinel2,sentinel3", COPIES: 1 }
    observe: { "lock=held": ^holds the lock, "lock=free": ^gives it back }
  - { name: redis, program: redis-server, count: 2 }
  - name: sentinel
    program: redis-sentinel
    count: 3
    config: { monitor: redis, settings: { down-after-milliseconds: 2000, failover-timeout: 2000 } }
faults:
  - { kind: partition, shape: split, groups: [[worker1, redis1], [rest]], at: 3s, for: 10s }
checks: [{ at-most-one: { lock: held } }]
duration: 26s
