name: gift-cards-seed-pairs-1-serializable
nodes:
  - { name: db, program: postgres, config: { init: ../races/gift-cards.sql } }
  - { name: cache, program: redis }
  - {
      name: pay,
      program: http-stub,
      aliases: [api.payments.example],
      config: { routes: { POST /charges: { status: 201, json: { id: "ch_{uuid}" }, takes: 60ms } } },
    }
  - {
      name: api,
      run: ../races/gift-cards.mjs,
      count: 2,
      after: [db, cache],
      env: { DATABASE_URL: postgres://postgres@db/postgres, REDIS_URL: redis://cache },
    }
network: { latency: 2ms }
checks: [serializable]
workload:
  - kind: http
    target: http://api:3000
    rounds: 1
    setup:
      - { request: POST /login, user: ann, json: { email: ann@example.com }, expect: 204 }
    steps:
      - { request: POST /cards, user: ann, json: { cents: 5000 }, expect: 201, keep: { card: json.code } }
      - overlap:
          - { request: "POST /cards/{card}/purchases", user: ann, json: { item: tea, cents: 1200 }, expect: 201 }
          - { request: "POST /cards/{card}/purchases", user: ann, json: { item: tea, cents: 1200 }, expect: 201 }
        hold: api -> db UPDATE cards
        rest: 50ms
found:
  seed: pairs-1
  fingerprint: serializable:point
  version: 0.4.0
