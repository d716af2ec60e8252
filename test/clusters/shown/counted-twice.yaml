name: counted-twice-shown
nodes:
  - { name: n, count: 3, run: ../counted-twice.js, env: { PEERS: "{peers}" } }
workload: [{ kind: counter, client: ../clients/counter.js, rate: 30/s, until: 3s }]
faults:
  - { kind: kill, node: n3, at: { after: n2 -> n3 POST /pass, nth: 20 }, for: 100ms }
