name: on-call-seed-pairs-1-serializable
nodes:
  - { name: db, program: postgres, config: { init: ../races/on-call.sql } }
  - {
      name: api,
      run: ../races/on-call.cjs,
      count: 2,
      after: db,
      env: { DATABASE_URL: postgres://postgres@db/postgres },
    }
network: { latency: 2ms }
checks:
  - { serializable: { bookkeeping: [engineers.last_seen_at, audit_log] } }
workload:
  - kind: http
    target: http://api:3000
    rounds: 1
    steps:
      - { request: POST /shift/start, headers: { x-api-key: key-of-ann }, expect: 200 }
      - { request: POST /shift/start, headers: { x-api-key: key-of-bob }, expect: 200 }
      - overlap:
          - { request: POST /shift/end, headers: { x-api-key: key-of-ann }, expect: 200 }
          - { request: POST /shift/end, headers: { x-api-key: key-of-bob }, expect: 200 }
        hold: api -> db DELETE FROM shifts
        rest: 50ms
found:
  seed: pairs-1
  fingerprint: serializable:point
  version: 0.4.0
