name: partial-write
nodes:
  - { name: n, count: 3, command: [python3, ./partial-write.py], env: { PEERS: "{peers}" } }
workload: [{ kind: register, client: ./clients/register.js, rate: 30/s }]
