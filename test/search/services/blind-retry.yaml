name: blind-retry
nodes:
  - { name: cache, program: redis }
  - {
      name: pay,
      program: http-stub,
      config: { routes: { POST /charges: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ./blind-retry.js, after: cache }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 2/s
    until: 6s
    steps:
      - { request: POST /checkout, json: { id: "o{n}" } }
checks: [{ at-most-once: { call: pay POST /charges, by: json.id } }]
