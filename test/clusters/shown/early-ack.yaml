name: early-ack-shown
nodes:
  - { name: n, count: 3, run: ../early-ack.js, env: { PEERS: "{peers}" } }
workload: [{ kind: set, client: ../clients/set.js, rate: 30/s, until: 10s }]
faults:
  - { kind: crash, nodes: [n2, n3], at: 3900ms, for: 200ms }
  - { kind: partition, shape: split, groups: [[n1], [n2, n3]], at: 3900ms, for: 3s }
