# Three members of a store in Python lose power together, and forget writes that they had confirmed.
name: python-lost-write
nodes:
  - { name: store, count: 3, command: [python3, ./store.py, "{peers}"] }
workload:
  - kind: http
    target: http://store:8000
    after: store
    clients: 2
    rate: 5/s
    keys: 2
    until: 4s
    steps:
      - { request: "GET /{key}", as: { read: "{key}", value: json.value }, expect: [200, 404, 503] }
      - { request: "PUT /{key}", json: { value: "{n}" }, as: { write: "{key}", value: json.value }, expect: [200, 503] }
faults:
  - { kind: crash, nodes: [store1, store2, store3], at: 2s, for: 200ms }
checks: [linearizable]
duration: 5s
