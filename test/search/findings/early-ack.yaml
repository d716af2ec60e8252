name: early-ack-seed-3-finally
nodes:
  - { name: cache, program: redis }
  - { name: outside, run: ../services/outside.js, restart: and-report }
  - { name: api, run: ../services/early-ack.js, after: cache, restart: and-report }
  - { name: worker, run: ../services/early-ack.js, args: [worker], after: cache, restart: and-report }
finally:
  - { run: ../services/all-done.js, env: { DONE: log } }
faults:
  - { id: reset-1, kind: reset, at: { after: worker -> cache BRPOP jobs } }
workload:
  - { run: ../services/note-accepted.js, after: api, env: { ROUTE: /signups } }
found:
  seed: "3"
  fingerprint: finally:state:delivered
  version: 0.4.0
