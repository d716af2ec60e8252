name: partial-write-shown
nodes:
  - { name: n, count: 3, command: [python3, ../partial-write.py], env: { PEERS: "{peers}" } }
workload: [{ kind: register, client: ../clients/register.js, rate: 30/s, until: 10s }]
faults:
  - { kind: loss, links: [[n1, n2], [n1, n3], [n2, n3]], both: true, rate: 40%, at: 1s, for: 8s }
