name: zombie-delete-shown
nodes:
  - { name: n, count: 3, run: ../zombie-delete.js, env: { PEERS: "{peers}" } }
workload: [{ kind: set, client: ../clients/set.js, rate: 30/s, until: 10s }]
faults:
  - { kind: partition, shape: split, groups: [[n1], [n2, n3]], at: 2s, for: 7s }
