name: lagging-successor-shown
nodes:
  - { name: n, count: 3, command: [python3, ../lagging-successor.py], env: { PEERS: "{peers}" } }
workload: [{ kind: register, client: ../clients/register.js, rate: 30/s, until: 10s }]
faults:
  - { kind: partition, shape: links, links: [[n2, n3]], both: true, at: 3s, for: 1s }
  - { kind: crash, node: n2, at: 3700ms, for: 3s }
