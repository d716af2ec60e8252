name: wall-clock-lease-shown
nodes:
  - { name: n, count: 3, run: ../wall-clock-lease.js, env: { PEERS: "{peers}" } }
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
faults:
  - { kind: partition, shape: split, groups: [[n1], [n2, n3]], at: 4s, for: 8s }
  - { kind: skew, node: n1, offset: -20s, at: 4300ms, for: 8s }
