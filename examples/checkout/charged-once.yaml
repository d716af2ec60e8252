name: charged-once
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ./idempotent-server.js, count: 2, after: cache, env: { REDIS_URL: "redis://cache" } }
  - name: pay
    program: http-stub
    aliases: [api.payments.example]
    config:
      routes:
        POST /charges: { status: 201, json: { id: "ch_{n}" }, takes: 80ms, idempotencyKey: Idempotency-Key }
workload:
  - kind: http
    target: http://api:3000
    clients: 2
    until: 3s
    steps:
      - request: POST /orders
        json: { item: { oneOf: [tea, rice] }, count: { between: [1, 3] } }
        keep: { order: json.id }
      - { request: "POST /orders/{order}/pay", retries: 3, expect: 200 }
faults: [{ kind: stub-no-answer, at: [1s, 2s], for: 400ms }]
finally: [{ request: GET /lost, equals: [], wait: 1s }]
checks: [all, { at-most-once: { call: pay POST /charges, by: json.order } }]
