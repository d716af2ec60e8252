name: dual-write-seed-14-finally
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ../services/dual-write.js, after: cache, restart: and-report }
finally:
  - { run: ../services/all-done.js, env: { DONE: shipments } }
faults:
  - { id: kill-1, kind: kill, at: { before: api -> cache SET order:* }, for: 1ms }
  - { id: kill-2, kind: kill, node: callee, at: { after: c -> api POST /orders, nth: 2 }, for: 1ms }
  - { id: kill-3, kind: kill, node: callee, at: { after: c -> api POST /orders, nth: 3 }, for: 1ms }
explore: { settle: 59800ms }
workload:
  - { run: ../services/note-accepted.js, after: api, env: { ROUTE: /orders, TRIES: "4" } }
found:
  seed: "14"
  fingerprint: finally:state:delivered
  version: 0.4.0
