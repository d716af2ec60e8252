name: pysyncobj-seed-s2-linearizable
about: "Shrunk from pysyncobj, seed s2, to 5 faults: crash, disk-slow, partition. A store on PySyncObj, the Raft library of Patroni, with its journal in a file."
nodes:
  - { name: n, count: 3, command: [ /usr/bin/python3, ./server.py, "{name}", "{peers}" ], observe: { role: ^(?<role>leader|follower|candidate) in term (?<term>\d+) }, config: { folder: ../../examples/systems/pysyncobj } }
faults:
  - { id: disk-slow-1, kind: disk-slow, nodes: [ n1, n2, n3 ], syncBy: 100ms, at: 1645ms, for: 310ms, optional: true }
  - { id: crash-1, kind: crash, node: n3, at: { answered: c5 -> n3 PUT /*/*, nth: 7 }, for: 10ms }
  - { id: partition-1, kind: partition, shape: split, groups: [ [ n2 ], [ n1, n3 ] ], at: 2069ms, for: 6s }
  - { id: disk-slow-2, kind: disk-slow, nodes: [ n1, n2, n3 ], syncBy: 10ms, at: 8585ms, for: 350ms, optional: true }
  - { id: crash-2, kind: crash, node: n1, at: { answered: c2 -> n1 PUT /*/*, nth: 24 }, for: 50ms }
explore: { writeBack: true }
workload:
  - { kind: register, client: ../../examples/systems/pysyncobj/client.mjs, until: 11500ms }
found:
  seed: renewed-12
  fingerprint: I12:complete:delivered
  version: 0.14.0
