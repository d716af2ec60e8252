name: lock-expiry-seed-13-at-most-once-issued-d
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ../services/lock-expiry.js, count: 2, after: cache }
checks:
  - { at-most-once: { line: issued (\d+) } }
faults:
  - { id: hold-1, kind: hold, at: { before: api -> cache SET last-invoice, nth: 2 }, until: overtaken, for: 3s }
explore: { settle: 6s }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 2,
      rate: 2/s,
      until: 2100ms,
      steps: [{ request: POST /invoices }],
      settle: 11s,
    }
found:
  seed: "13"
  fingerprint: at-most-once /issued (\d+)/:point:delivered
  version: 0.4.0
