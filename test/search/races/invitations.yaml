name: invitations
nodes:
  - { name: db, program: postgres, config: { init: ./invitations.sql } }
  - { name: cache, program: redis }
  - name: mail
    program: http-stub
    aliases: [api.mail.example]
    config:
      routes:
        POST /messages: { status: 202, json: { id: "msg_{n}" }, takes: 40ms }
  - name: api
    run: ./invitations.mjs
    count: 2
    after: [db, cache]
    env: { DATABASE_URL: "postgres://postgres@db/postgres", REDIS_URL: "redis://cache" }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rounds: 1
    steps:
      - { request: POST /teams, json: { name: Design }, expect: 201, keep: { team: json.id } }
      - request: POST /teams/{team}/invitations
        json: { email: Bob@example.com }
        expect: 201
        keep: { invitation: json.id }
      - { request: "POST /teams/{team}/invitations", json: { email: cy@example.com }, expect: 201 }
      - { request: "POST /invitations/{invitation}/accept", expect: 200 }
      - { request: "GET /teams/{team}/invitations", expect: 200 }
