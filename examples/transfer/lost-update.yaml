name: lost-update
nodes:
  - { name: db, program: postgres, config: { database: bank, init: ./schema.sql } }
  - { name: api, run: ./server.js, count: 2, after: db, env: { DATABASE_URL: "postgres://postgres@db/bank" } }
workload:
  - kind: http
    target: http://api:3000
    clients: 4
    rate: 50/s
    until: 1s
    steps:
      - request: POST /transfers
        json: { from: { between: [1, 5] }, to: { between: [6, 10] }, amount: { between: [1, 50] } }
finally:
  - { sql: SELECT sum(balance) FROM accounts, node: db, equals: 10000 }
