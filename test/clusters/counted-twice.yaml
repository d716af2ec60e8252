name: counted-twice
nodes:
  - { name: n, count: 3, run: ./counted-twice.js, env: { PEERS: "{peers}" } }
workload: [{ kind: counter, client: ./clients/counter.js, rate: 30/s }]
