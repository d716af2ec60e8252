name: shipping
nodes:
  - { name: db, program: postgres, config: { init: ./shipping.sql } }
  - { name: cache, program: redis }
  - name: pay
    program: http-stub
    aliases: [api.payments.example]
    config:
      routes:
        POST /charges: { status: 201, json: { id: "ch_{n}" }, takes: 60ms, idempotencyKey: Idempotency-Key }
        POST /refunds: { status: 201, json: { id: "re_{n}" }, takes: 60ms, idempotencyKey: Idempotency-Key }
  - name: api
    run: ./shipping.cjs
    count: 2
    after: [db, cache]
    env: { DATABASE_URL: "postgres://postgres@db/postgres", REDIS_URL: "redis://cache" }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rounds: 1
    steps:
      - { request: POST /orders, json: { sku: lamp, cents: 4900 }, expect: 201, keep: { first: json.id } }
      - { request: POST /warehouse/shipments, json: { order: "{first}" }, expect: 201 }
      - { request: "GET /orders/{first}", expect: 200 }
      - { request: POST /orders, json: { sku: desk, cents: 19900 }, expect: 201, keep: { second: json.id } }
      - { request: "POST /orders/{second}/cancel", expect: 200 }
      - { request: "GET /orders/{second}", expect: 200 }
