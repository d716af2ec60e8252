name: on-call
nodes:
  - { name: db, program: postgres, config: { init: ./on-call.sql } }
  - name: api
    run: ./on-call.cjs
    count: 2
    after: db
    env: { DATABASE_URL: "postgres://postgres@db/postgres" }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rounds: 1
    steps:
      - { request: POST /shift/start, headers: { x-api-key: key-of-ann }, expect: 200 }
      - { request: POST /shift/start, headers: { x-api-key: key-of-bob }, expect: 200 }
      - { request: POST /shift/end, headers: { x-api-key: key-of-ann }, expect: 200 }
      - { request: GET /rota, headers: { x-api-key: key-of-bob }, expect: 200 }
      - { request: POST /shift/start, headers: { x-api-key: key-of-ann }, expect: 200 }
      - { request: POST /shift/end, headers: { x-api-key: key-of-bob }, expect: 200 }
      - { request: GET /audit, headers: { x-api-key: key-of-ann }, expect: 200 }
