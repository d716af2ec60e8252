name: stale
nodes:
  - { name: db, program: redis }
  - { name: api, run: ./server.js, count: 2, after: db, env: { REDIS_URL: "redis://db" } }
workload:
  - kind: http
    target: http://api:3000
    clients: 4
    rate: 30/s
    keys: 3
    until: 3s
    steps:
      - { request: "GET /values/{key}", as: { read: "{key}", value: json.value } }
      - { request: "PUT /values/{key}", json: { value: "{n}" }, as: { write: "{key}", value: json.value } }
      - { request: "GET /values/{key}", as: { read: "{key}", value: json.value } }
checks: [linearizable]
