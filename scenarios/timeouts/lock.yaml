# yaml-language-server: $schema=../../schema/scenario.json
name: lock
about: Two adapters take turns to send receipts to a slow tax service. The holder of their lock pauses for 1, 2 and 3 s, and then crashes.
nodes:
  - { program: pos-adapter, name: pos, count: 2, config: { lockTtl: 5s, syncInterval: 200ms } }
  - { program: redis, name: redis }
  - { program: ofd, name: ofd }
workload:
  - { kind: receipts, prefix: till, clients: 2, target: all, rate: 2/s, until: 24s }
faults:
  - { kind: ofd-slow, by: 800ms, at: 0s, for: 25s }
  - { kind: pause, node: "holder(*)", at: [2s, 4s], for: 1s }
  - { kind: pause, node: "holder(*)", at: [7s, 9s], for: 2s }
  - { kind: pause, node: "holder(*)", at: [13s, 15s], for: 3s }
  - { kind: crash, node: "holder(*)", at: [20s, 22s], for: 1s }
duration: 45s
matrix:
  nodes.pos.config.lockTtl: [1s, 2s, 3s, 5s, 10s]
