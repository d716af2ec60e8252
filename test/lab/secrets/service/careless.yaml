name: careless
nodes:
  - name: mail
    program: http-stub
    config: { routes: { POST /hooks/T0/slackHookWithoutDigits: { json: {} }, POST /send: { json: {} } } }
  - name: api
    run: ./server.mjs
    after: mail
    envFile: secrets.env
    env: { JWT_SECRET: inlineJwt9Pa4Uc, ADMIN_PASSWORD: x7Qz }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    until: 300ms
    steps:
      - request: POST /users
        headers: { Authorization: Bearer clientBearer1Ek5Ti }
        json: { name: ada, password: bodyPass8Oy3Fn }
        expect: 201
