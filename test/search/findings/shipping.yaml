name: shipping-seed-pairs-1-serializable
nodes:
  - { name: db, program: postgres, config: { init: ../races/shipping.sql } }
  - { name: cache, program: redis }
  - {
      name: pay,
      program: http-stub,
      aliases: [api.payments.example],
      config:
        {
          routes:
            {
              POST /charges: { status: 201, json: { id: "ch_{n}" }, takes: 60ms, idempotencyKey: Idempotency-Key },
              POST /refunds: { status: 201, json: { id: "re_{n}" }, takes: 60ms, idempotencyKey: Idempotency-Key },
            },
        },
    }
  - {
      name: api,
      run: ../races/shipping.cjs,
      count: 2,
      after: [db, cache],
      env: { DATABASE_URL: postgres://postgres@db/postgres, REDIS_URL: redis://cache },
    }
network: { latency: 2ms }
checks: [serializable]
workload:
  - kind: http
    target: http://api:3000
    rounds: 1
    steps:
      - { request: POST /orders, json: { sku: lamp, cents: 4900 }, expect: 201, keep: { first: json.id } }
      - overlap:
          - { request: "POST /orders/{first}/cancel", expect: 200 }
          - { request: POST /warehouse/shipments, json: { order: "{first}" }, expect: 201 }
        hold: api -> db UPDATE orders
        wait: 400ms
        rest: 400ms
found:
  seed: pairs-1
  fingerprint: serializable:point
  version: 0.4.0
