nodes:
  - { name: api, run: ./node.mjs, env: { DOES: exit }, observe: { health=ok: ok }, restart: always }
checks: [at-most-one health=ok]
duration: 2s
