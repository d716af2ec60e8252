name: postgres-js-listeners-seed-incidents-1-work-resumes
about: "Shrunk from postgres-js-listeners, seed incidents-1, to 1 fault: reset."
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: api, program: http-stub, config: { routes: { POST /mails: {}, POST /audits: {} } } }
  - { name: listener, run: ../../examples/systems/libraries/postgres.cjs, args: [ listener ], after: db, env: { PACKAGE: postgres-3.3.0 } }
  - { name: notifier, run: ../../examples/systems/libraries/postgres.cjs, args: [ notifier ], after: db, env: { PACKAGE: postgres-3.3.0 } }
duration: 73s
faults:
  - { id: reset-1, kind: reset, at: { before: "notifier -> db SELECT pg_notify($1, $2)", nth: 6 }, links: [ [ listener, db ], [ notifier, db ] ] }
explore: { without: [ deployments, kills, power-loss ], baseline: 30s }
found:
  seed: incidents-1
  fingerprint: work-resumes:overdue
  version: 0.14.0
  needs:
    - reset-1
  runsWithout:
    reset-1: 1
