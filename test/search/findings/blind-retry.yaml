name: blind-retry-seed-2-at-most-once-pay-post-charges-by-json-id
nodes:
  - { name: cache, program: redis }
  - {
      name: pay,
      program: http-stub,
      config: { routes: { POST /charges: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ../services/blind-retry.js, after: cache }
checks:
  - { at-most-once: { call: pay POST /charges, by: json.id } }
faults:
  - { id: hold-1, kind: hold, at: { before: api -> pay POST /charges }, until: overtaken, for: 3s }
explore: { settle: 6s }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 1,
      rate: 2/s,
      until: 10ms,
      steps: [{ request: POST /checkout, json: { id: "o{n}" } }],
      settle: 11s,
    }
found:
  seed: "2"
  fingerprint: at-most-once pay POST /charges by json.id:point:delivered
  version: 0.4.0
