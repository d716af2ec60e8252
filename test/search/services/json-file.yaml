name: json-file
nodes:
  - { name: api, run: ./json-file.js }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 4/s
    until: 6s
    keys: 3
    steps:
      - { request: "GET /settings/{key}", as: { read: "{key}", value: json.value } }
      - { request: "PUT /settings/{key}", json: { value: "{n}" }, as: { write: "{key}", value: json.value } }
checks: [linearizable]
