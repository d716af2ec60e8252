name: catalog-seed-pairs-1-serializable
nodes:
  - { name: db, program: postgres, config: { init: ../races/catalog.sql } }
  - { name: cache, program: redis }
  - {
      name: api,
      run: ../races/catalog.mjs,
      count: 2,
      after: [db, cache],
      env: { DATABASE_URL: postgres://postgres@db/postgres, REDIS_URL: redis://cache },
    }
network: { latency: 2ms }
checks:
  - { serializable: { bookkeeping: [product:*, views, price_history] } }
workload:
  - kind: http
    target: http://api:3000
    rounds: 1
    steps:
      - { request: POST /products, json: { name: Kettle, cents: 2900 }, expect: 201, keep: { product: json.id } }
      - overlap:
          - { request: "GET /products/{product}", expect: 200 }
          - { request: "PUT /products/{product}/price", json: { cents: 2400 }, expect: 204 }
        hold: api -> cache SET product:*
        rest: 50ms
      - { request: "GET /products/{product}", expect: 200 }
      - { request: GET /popular, expect: 200 }
found:
  seed: pairs-1
  fingerprint: serializable:point
  version: 0.4.0
