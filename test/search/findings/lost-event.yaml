name: lost-event-seed-3-finally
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
  - { name: api, run: ../services/lost-event.js, after: db }
finally:
  - { sql: SELECT count(*) FROM orders WHERE NOT is_announced, equals: 0 }
faults:
  - { id: reset-6, kind: reset, at: { after: api -> db INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING } }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 1,
      rate: 2/s,
      until: 10ms,
      steps: [{ request: POST /orders, json: { id: "o{n}" }, retries: 3 }],
    }
found:
  seed: "3"
  fingerprint: finally:point:delivered
  version: 0.4.0
