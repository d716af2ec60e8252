name: dual-write
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ./dual-write.js, after: cache }
workload: [{ run: ./note-accepted.js, after: api, env: { ROUTE: /orders, TRIES: 4 } }]
finally: [{ run: ./all-done.js, env: { DONE: shipments } }]
