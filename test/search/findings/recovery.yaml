name: recovery-seed-66-finally
nodes:
  - { name: cache, program: redis }
  - { name: outside, run: ../services/outside.js, restart: and-report }
  - { name: api, run: ../services/recovery.js, after: cache, restart: and-report }
finally:
  - { run: ../services/all-done.js, env: { DONE: log } }
explore: { settle: 59800ms }
faults:
  - { kind: kill, at: { before: api -> outside POST /effects, nth: 3 }, for: 300ms }
  - { kind: kill, at: { before: api -> outside POST /effects, nth: 4 }, for: 300ms }
workload:
  - { run: ../services/note-accepted.js, after: api, env: { ROUTE: /transfers } }
found:
  seed: "66"
  fingerprint: finally:state:delivered
  version: 0.4.0
