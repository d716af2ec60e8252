nodes:
  - { name: n, count: 3, run: ./peer.mjs, env: { ID: "{id}", PEERS: "{peers}" } }
workload:
  - { kind: http, target: "http://n:8000", clients: 3, rate: 6/s, steps: [{ request: POST /bookings }] }
incidents: { timings: 2 }
