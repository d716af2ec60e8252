name: serializable
nodes:
  - { name: db, program: postgres, config: { database: bank, init: ./schema.sql } }
  - { name: api, run: ./server.js, count: 2, after: db, env: { DATABASE_URL: "postgres://postgres@db/bank" } }
workload:
  - kind: http
    target: http://api:3000
    rounds: 1
    steps:
      - { request: POST /transfers, json: { from: 1, to: 6, amount: 30 } }
checks: [serializable]
