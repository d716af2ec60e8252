name: power-loss-under-load
about: All five nodes lose power at once under load, and with it everything that was not synced. What was acknowledged is still there.
source: Jepsen NATS 2.12.1
nodes:
  - { program: ha-node, count: 5, config: { electionTimeout: 300ms, heartbeat: 50ms } }
workload:
  - { clients: 5, kind: kv, rate: 100/s, target: any }
disk: { model: posix }
faults:
  - { id: torn, kind: disk-torn-write, nodes: [all], at: 1s, for: 24s, optional: true }
  - { id: power, kind: crash, nodes: [all], at: [5s, 12s], for: 1s }
  - { id: again, kind: crash, nodes: [all], at: [16s, 22s], for: 1s }
checks: all
duration: 35s
