name: power-loss-after-start
about: All nodes lose power soon after they have created their logs, on a file system that may forget a file until its folder is synced.
source: Pillai et al. 2014 (All File Systems Are Not Created Equal)
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms } }
workload:
  - { clients: 3, kind: kv, rate: 30/s, target: any }
disk: { model: posix }
faults:
  - { id: power, kind: crash, nodes: [all], at: 2s, for: 1s }
checks: all
duration: 12s
