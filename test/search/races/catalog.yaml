name: catalog
nodes:
  - { name: db, program: postgres, config: { init: ./catalog.sql } }
  - { name: cache, program: redis }
  - name: api
    run: ./catalog.mjs
    count: 2
    after: [db, cache]
    env: { DATABASE_URL: "postgres://postgres@db/postgres", REDIS_URL: "redis://cache" }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rounds: 1
    steps:
      - { request: POST /products, json: { name: Kettle, cents: 2900 }, expect: 201, keep: { product: json.id } }
      - { request: GET /products, expect: 200 }
      - { request: "GET /products/{product}", expect: 200 }
      - { request: "PUT /products/{product}/price", json: { cents: 2400 }, expect: 204 }
      - { request: "GET /products/{product}", expect: 200 }
      - { request: GET /popular, expect: 200 }
