name: lock-twice
about: The primary of Redis is cut off together with one worker. The Sentinels promote a replica, and both primaries grant the lock.
nodes:
  - name: worker
    run: ./worker.js
    count: 2
    env: { SENTINELS: "sentinel1,sentinel2,sentinel3" }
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
