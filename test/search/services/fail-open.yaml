name: fail-open
nodes:
  - { name: cache, program: redis }
  - {
      name: pay,
      program: http-stub,
      config: { routes: { POST /payouts: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ./fail-open.js, after: cache }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 2/s
    until: 6s
    steps:
      - { request: POST /refunds, json: { id: "r{n}" }, timeout: 1500ms, retries: 2 }
checks: [{ at-most-once: { call: pay POST /payouts, by: json.id } }]
