name: early-ack
nodes:
  - { name: n, count: 3, run: ./early-ack.js, env: { PEERS: "{peers}" } }
workload: [{ kind: set, client: ./clients/set.js, rate: 30/s }]
