name: pg-pool-query-seed-incidents-1-no-uncaught-exception
about: "Found in pg-pool-query, seed incidents-1, with 1 fault that could not be dropped: kill."
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: app, run: ../../examples/systems/libraries/pg-pool.cjs, after: db, env: { PACKAGE: pg-pool-2.0.7 }, restart: and-report }
explore: { baseline: 30s }
duration: 1100ms
faults:
  - { id: kill-1, kind: kill, at: { before: app -> db SELECT now() }, node: db, for: 1ms }
found:
  seed: incidents-1
  fingerprint: no-uncaught-exception:state:delivered
  version: 0.14.0
  needs:
    - kill-1
  runsWithout:
    kill-1: 2
  crash: "Error: Connection terminated unexpectedly"
