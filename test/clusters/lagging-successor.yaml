name: lagging-successor
nodes:
  - { name: n, count: 3, command: [python3, ./lagging-successor.py], env: { PEERS: "{peers}" } }
workload: [{ kind: register, client: ./clients/register.js, rate: 30/s }]
