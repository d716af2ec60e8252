nodes:
  - { name: api, run: ./node.mjs, observe: { health=ok: ok } }
  - { name: stub, program: http-stub, config: { routes: { "GET /": { status: 200 } } } }
checks: [at-most-one health=ok]
workload: [{ kind: http, target: "http://stub", rate: 1/s, rounds: 4, until: 2900ms, steps: [{ request: GET / }] }]
duration: 5s
