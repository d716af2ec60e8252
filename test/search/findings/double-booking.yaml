name: double-booking-seed-1-finally
nodes:
  - { name: db, program: postgres, config: { init: CREATE TABLE bookings (seat int) } }
  - { name: api, run: ../services/double-booking.js, count: 2, after: db }
finally:
  - { sql: SELECT count(*) - count(DISTINCT seat) FROM bookings, equals: 0 }
network: { latency: 2ms }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 2,
      rate: 2/s,
      until: 10ms,
      steps: [{ request: POST /bookings, json: { seat: { between: [1, 10] } }, expect: [201, 409] }],
      collide: same-values,
    }
found:
  seed: "1"
  fingerprint: finally:point:delivered
  version: 0.4.0
