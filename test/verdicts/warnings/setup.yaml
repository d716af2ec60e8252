nodes:
  - { name: api, run: ./node.mjs, env: { DOES: nothing }, observe: { health=ok: ok }, ready: never printed }
checks: [at-most-one health=ok]
duration: 2s
