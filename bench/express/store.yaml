name: express-store
about: Three Express replicas serve reads and writes while one of them is cut off from the others.
nodes:
  - { name: api, run: ./store.mjs, count: 3, env: { ID: "{id}", PEERS: "{members}" } }
  - { name: lb, program: load-balancer, config: { to: "api:3000", health: /health, interval: 1s } }
workload:
  - kind: http
    target: http://lb
    clients: 3
    rate: 10/s
    keys: 3
    until: 9s
    steps:
      - { request: "PUT /values/{key}", json: { value: "{n}" }, as: { write: "{key}", value: json.value } }
      - { request: "GET /values/{key}", as: { read: "{key}", value: json.value } }
faults:
  - { kind: partition, shape: split, groups: [[api1], [api2, api3]], at: 3s, for: 3s }
checks: [all, linearizable]
duration: 10s
