name: refresh-tokens
nodes:
  - { name: db, program: postgres, config: { init: ./refresh-tokens.sql } }
  - { name: cache, program: redis }
  - name: mail
    program: http-stub
    aliases: [api.mail.example]
    config:
      routes:
        POST /messages: { status: 202, json: { id: "msg_{n}" }, takes: 40ms }
  - name: api
    run: ./refresh-tokens.mjs
    count: 2
    after: [db, cache]
    env: { DATABASE_URL: "postgres://postgres@db/postgres", REDIS_URL: "redis://cache" }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rounds: 1
    steps:
      - { request: POST /users, json: { email: "ann{n}@example.com", password: correct horse }, expect: 201 }
      - request: POST /login
        json: { email: "ann{n}@example.com", password: correct horse }
        expect: 200
        keep: { access: json.access, refresh: json.refresh }
      - { request: GET /me, headers: { Authorization: "Bearer {access}" }, expect: 200 }
      - request: POST /refresh
        json: { refresh: "{refresh}" }
        expect: 200
        keep: { newAccess: json.access, newRefresh: json.refresh }
      - { request: GET /me, headers: { Authorization: "Bearer {newAccess}" }, expect: 200 }
      - request: POST /logout
        headers: { Authorization: "Bearer {newAccess}" }
        json: { refresh: "{newRefresh}" }
        expect: 204
