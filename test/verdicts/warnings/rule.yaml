nodes:
  - { name: api, run: ./node.mjs, env: { DOES: fill-disk }, observe: { health=ok: ok } }
faults: [{ kind: disk-full, node: api, at: 100ms }]
checks: [at-most-one health=ok]
duration: 2s
