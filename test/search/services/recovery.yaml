name: recovery
nodes:
  - { name: cache, program: redis }
  - { name: outside, run: ./outside.js }
  - { name: api, run: ./recovery.js, after: cache }
workload: [{ run: ./note-accepted.js, after: api, env: { ROUTE: /transfers } }]
finally: [{ run: ./all-done.js, env: { DONE: log } }]
