name: zombie-delete
nodes:
  - { name: n, count: 3, run: ./zombie-delete.js, env: { PEERS: "{peers}" } }
workload: [{ kind: set, client: ./clients/set.js, rate: 30/s }]
