name: fail-open-seed-2-at-most-once-pay-post-payouts-by-json-id
nodes:
  - { name: cache, program: redis }
  - {
      name: pay,
      program: http-stub,
      config: { routes: { POST /payouts: { status: 201, idempotencyKey: Idempotency-Key } } },
    }
  - { name: api, run: ../services/fail-open.js, after: cache }
checks:
  - { at-most-once: { call: pay POST /payouts, by: json.id } }
faults:
  - { id: hold-9, kind: hold, at: { before: c -> api POST /refunds, nth: 8 }, until: overtaken, for: 3s }
  - { id: hold-10, kind: hold, at: { before: api -> cache SET claim:*, nth: 11 }, for: 400ms }
explore: { settle: 6s }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 2,
      rate: 2/s,
      until: 5500ms,
      steps: [{ request: POST /refunds, json: { id: "r{n}" }, timeout: 1500ms, retries: 2 }],
      settle: 11s,
    }
found:
  seed: "2"
  fingerprint: at-most-once pay POST /payouts by json.id:point:delivered
  version: 0.4.0
