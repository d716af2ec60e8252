nodes: [{ name: api, run: ./node.mjs, observe: { health=ok: ok } }, { name: redis, program: redis }]
faults: [{ kind: kill, node: api, at: { after: "redis INCR *" } }]
checks: [at-most-one health=ok]
duration: 1s
found: { seed: "1", version: 0.8.0, fingerprint: gone, fixedBy: another call }
