name: refresh-tokens-seed-pairs-1-serializable
nodes:
  - { name: db, program: postgres, config: { init: ../races/refresh-tokens.sql } }
  - { name: cache, program: redis }
  - {
      name: mail,
      program: http-stub,
      aliases: [api.mail.example],
      config: { routes: { POST /messages: { status: 202, json: { id: "msg_{n}" }, takes: 40ms } } },
    }
  - {
      name: api,
      run: ../races/refresh-tokens.mjs,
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
    steps:
      - { request: POST /users, json: { email: ann1@example.com, password: correct horse }, expect: 201 }
      - {
          request: POST /login,
          json: { email: ann1@example.com, password: correct horse },
          expect: 200,
          keep: { access: json.access, refresh: json.refresh },
        }
      - overlap:
          - {
              request: POST /refresh,
              json: { refresh: "{refresh}" },
              expect: 200,
              keep: { newAccess: json.access, newRefresh: json.refresh },
            }
          - {
              request: POST /refresh,
              json: { refresh: "{refresh}" },
              expect: 200,
              keep: { newAccess: json.access, newRefresh: json.refresh },
            }
        hold: api -> cache DEL refresh:*
        rest: 50ms
found:
  seed: pairs-1
  fingerprint: serializable:point
  version: 0.4.0
