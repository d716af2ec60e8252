name: early-ack
nodes:
  - { name: cache, program: redis }
  - { name: outside, run: ./outside.js }
  - { name: api, run: ./early-ack.js, after: cache }
  - { name: worker, run: ./early-ack.js, args: [worker], after: cache }
workload: [{ run: ./note-accepted.js, after: api, env: { ROUTE: /signups } }]
finally: [{ run: ./all-done.js, env: { DONE: log } }]
