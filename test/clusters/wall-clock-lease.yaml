name: wall-clock-lease
nodes:
  - { name: n, count: 3, run: ./wall-clock-lease.js, env: { PEERS: "{peers}" } }
workload:
  - kind: http
    target: http://n:8000
    after: n
    clients: 4
    rate: 10/s
    keys: 4
    steps:
      - { request: "GET /{key}", as: { read: "{key}", value: json.value }, expect: [200, 421, 503] }
      - {
          request: "PUT /{key}",
          json: { value: "{n}" },
          as: { write: "{key}", value: json.value },
          expect: [200, 421, 503],
        }
checks: [linearizable]
