name: stale-fill-seed-59-clients-succeed
nodes:
  - { name: cache, program: redis }
  - { name: outside, run: ../services/outside.js, restart: and-report }
  - { name: api, run: ../services/stale-fill.js, count: 2, after: cache, restart: and-report }
faults:
  - { id: hold-1, kind: hold, at: { before: api -> cache SET cache:* }, until: overtaken, for: 3s }
  - { id: hold-2, kind: hold, at: { before: api -> cache SET cache:*, nth: 2 }, until: overtaken, for: 3s }
  - { id: hold-3, kind: hold, at: { before: api -> cache SET cache:*, nth: 3 }, until: overtaken, for: 3s }
explore: { settle: 6s }
workload:
  - { run: ../services/stale-fill-client.js, after: [api, outside] }
found:
  seed: "59"
  fingerprint: clients-succeed:state:delivered
  version: 0.4.0
