name: double-booking
nodes:
  - { name: db, program: postgres, config: { init: "CREATE TABLE bookings (seat int)" } }
  - { name: api, run: ./double-booking.js, count: 2, after: db }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 2/s
    until: 6s
    steps:
      - { request: POST /bookings, json: { seat: { between: [1, 10] } }, expect: [201, 409] }
finally: [{ sql: SELECT count(*) - count(DISTINCT seat) FROM bookings, equals: 0 }]
