name: ping-before-start
about: A former primary hears of a new one while it still reads its disk.
nodes:
  - {
      program: ha-node,
      count: 3,
      config: { durability: async, election: lease, leaseStore: redis1, leaseTtl: 2s, detector: phi },
    }
  - { program: redis, prefix: redis }
checks: all
duration: 6200ms
faults:
  - { id: crash-2, kind: crash, node: any-follower, at: 5s, until: 5461ms }
  - { id: restart-1, kind: restart, at: { before: n state view=* *, nth: 5 }, how: stop, down: 300ms }
  - { id: pause-2, kind: pause, at: { after: n state failover=replica, nth: 6 }, for: 320ms }
workload:
  - { clients: 1, kind: kv, rate: 12/s, target: any, keys: 3, until: 6200ms }
found:
  seed: "3"
  fingerprint: I14:state:timer
  version: 0.5.0
