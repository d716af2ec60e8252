nodes:
  - { name: api, run: ./node.mjs, env: { DOES: datagram }, observe: { health=ok: ok } }
checks: [at-most-one health=ok]
duration: 2s
