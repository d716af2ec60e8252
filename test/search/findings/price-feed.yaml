name: price-feed-seed-3-finally
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ../services/price-feed.js, after: cache, restart: and-report }
  - { name: mirror, run: ../services/price-feed.js, args: [mirror], ready: 500ms, after: api, restart: and-report }
finally:
  - { run: ../services/all-done.js, env: { DONE: mirrored } }
faults:
  - { id: reset-11, kind: reset, at: { before: api -> mirror write } }
workload:
  - { run: ../services/note-accepted.js, after: mirror, env: { ROUTE: /prices } }
found:
  seed: "3"
  fingerprint: finally:state:delivered
  version: 0.4.0
