name: check-then-act-seed-5-at-most-once-granted-s
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ../services/check-then-act.js, count: 2, after: cache }
checks:
  - { at-most-once: { line: granted (\S+) } }
faults:
  - { id: pause-1, kind: pause, at: { before: api -> cache SET coupon:* }, for: 2s }
explore: { settle: 4s }
workload:
  - {
      kind: http,
      target: http://api1,
      clients: 1,
      rate: 1/s,
      until: 10ms,
      steps: [{ request: "POST /redeem/c{n}", expect: [200, 409] }],
      settle: 9s,
    }
  - {
      kind: http,
      target: http://api2,
      from: 500ms,
      rate: 1/s,
      until: 2100ms,
      steps: [{ request: "POST /redeem/c{n}", expect: [200, 409] }],
      settle: 9s,
    }
found:
  seed: "5"
  fingerprint: at-most-once /granted (\S+)/:point:delivered
  version: 0.4.0
