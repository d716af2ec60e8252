name: gift-cards
nodes:
  - { name: db, program: postgres, config: { init: ./gift-cards.sql } }
  - { name: cache, program: redis }
  - name: pay
    program: http-stub
    aliases: [api.payments.example]
    config:
      routes:
        POST /charges: { status: 201, json: { id: "ch_{uuid}" }, takes: 60ms }
  - name: api
    run: ./gift-cards.mjs
    count: 2
    after: [db, cache]
    env: { DATABASE_URL: "postgres://postgres@db/postgres", REDIS_URL: "redis://cache" }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rounds: 1
    setup:
      - { request: POST /login, user: ann, json: { email: ann@example.com }, expect: 204 }
    steps:
      - { request: POST /cards, user: ann, json: { cents: 5000 }, expect: 201, keep: { card: json.code } }
      - { request: "POST /cards/{card}/purchases", user: ann, json: { item: tea, cents: 1200 }, expect: 201 }
      - { request: "POST /cards/{card}/purchases", user: ann, json: { item: pot, cents: 2500 }, expect: 201 }
      - { request: "GET /cards/{card}", user: ann, expect: 200 }
