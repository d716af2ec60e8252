nodes:
  - { name: api, run: ./node.mjs, env: { DOES: look-up }, observe: { health=ok: ok } }
checks: [at-most-one health=ok]
duration: 2s
