nodes: [{ name: api, run: ./api.cjs }]
workload:
  [{ kind: http, target: "http://api:3000", rate: 1/s, until: 120s, steps: [{ request: POST /ids, expect: 201 }] }]
faults: [{ kind: step, node: api, by: -24h, at: 10s }]
