# yaml-language-server: $schema=../../schema/scenario.json
name: primary-alone
about: >-
  Both replicas are killed, and then the primary. The replicas come back first and elect a new one. With the default durability, the old
  primary has acknowledged nothing that they lack.
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 1s, heartbeat: 100ms } }
workload:
  - { clients: 3, kind: kv, rate: 40/s, target: any }
faults:
  - { id: replicas, kind: kill, nodes: [followers], at: 5s, for: 1s }
  - { id: primary, kind: kill, node: leader, at: 5500ms, for: 8s }
checks: all
expect:
  - { metric: lost-writes, max: 0 }
duration: 25s
