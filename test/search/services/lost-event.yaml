name: lost-event
nodes:
  - {
      name: db,
      program: postgres,
      config: { init: "CREATE TABLE orders (id text PRIMARY KEY, is_announced boolean DEFAULT false)" },
    }
  - {
      name: broker,
      program: http-stub,
      config: { routes: { POST /events: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ./lost-event.js, after: db }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 2/s
    until: 6s
    steps:
      - { request: POST /orders, json: { id: "o{n}" }, retries: 3 }
finally: [{ sql: SELECT count(*) FROM orders WHERE NOT is_announced, equals: 0 }]
