name: pysyncobj-with-power-seed-12-linearizable
about: "Shrunk from pysyncobj-with-power, seed 12, to 8 faults: kill, partition, pause. The same store. No node loses power here, so the unsynced journal cannot hide other bugs."
nodes:
  - { name: n, count: 3, command: [ /usr/bin/python3, ./server.py, "{name}", "{peers}" ], observe: { role: ^(?<role>leader|follower|candidate) in term (?<term>\d+) }, config: { folder: ../../examples/systems/pysyncobj } }
faults:
  - { id: pause-1, kind: pause, node: n3, at: 2289ms, for: 1940ms }
  - { id: pause-2, kind: pause, node: n1, at: 4230ms, for: 2580ms }
  - { id: pause-3, kind: pause, node: n2, at: 6811ms, for: 2770ms }
  - { id: pause-4, kind: pause, node: n3, at: 9582ms, for: 1890ms }
  - { id: kill-1, kind: kill, nodes: [ n1, n3 ], at: 11794ms, for: 50ms }
  - { id: kill-2, kind: kill, node: n2, at: 11794ms, for: 7870ms }
  - { id: kill-3, kind: kill, nodes: [ n1, n3 ], at: 19665ms, for: 60ms }
  - { id: partition-1, kind: partition, shape: split, groups: [ [ n3 ], [ n1, n2 ] ], at: 19726ms, for: 3680ms }
explore: { without: [ power-loss ], writeBack: true }
workload:
  - { kind: register, client: ../../examples/systems/pysyncobj/client.mjs, until: 49700ms }
found:
  seed: "12"
  fingerprint: I12:complete:delivered
  version: 0.14.0
