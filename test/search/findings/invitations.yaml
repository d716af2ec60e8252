name: invitations-seed-pairs-1-serializable
nodes:
  - { name: db, program: postgres, config: { init: ../races/invitations.sql } }
  - { name: cache, program: redis }
  - {
      name: mail,
      program: http-stub,
      aliases: [api.mail.example],
      config: { routes: { POST /messages: { status: 202, json: { id: "msg_{n}" }, takes: 40ms } } },
    }
  - {
      name: api,
      run: ../races/invitations.mjs,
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
      - { request: POST /teams, json: { name: Design }, expect: 201, keep: { team: json.id } }
      - overlap:
          - {
              request: "POST /teams/{team}/invitations",
              json: { email: Bob@example.com },
              expect: 201,
              keep: { invitation: json.id },
            }
          - {
              request: "POST /teams/{team}/invitations",
              json: { email: Bob@example.com },
              expect: 201,
              keep: { invitation: json.id },
            }
        hold: api -> db INSERT INTO invitations
        wait: 150ms
        rest: 150ms
found:
  seed: pairs-1
  fingerprint: serializable:point
  version: 0.4.0
