nodes:
  - { name: api, run: ./node.mjs, env: { DOES: unknown-route }, observe: { health=ok: ok } }
  - { name: stub, program: http-stub, config: { routes: { "GET /": { status: 200 } } } }
checks: [at-most-one health=ok]
duration: 2s
