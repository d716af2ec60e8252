nodes:
  - { name: r, count: 3, run: ../replica.mjs, env: { ID: "{id}", PEERS: "{peers}" } }
workload:
  - kind: http
    target: http://r:8000
    clients: 3
    rate: 3/s
    steps:
      - { request: "PUT /kv/{key}", json: { value: "{n}" } }
      - { request: "GET /kv/{key}" }
incidents: { timings: 1 }
