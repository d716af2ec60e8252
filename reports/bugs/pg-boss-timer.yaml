name: pg-boss-timer-seed-incidents-1-no-uncaught-exception
about: "Found in pg-boss-timer, seed incidents-1, with 1 fault that could not be dropped: kill."
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: worker, run: ../../examples/systems/libraries/pg-boss.cjs, after: db, env: { PACKAGE: pg-boss-8.4.1 }, restart: and-report }
explore: { baseline: 30s }
duration: 240100ms
faults:
  - { id: kill-1, kind: kill, at: { before: "worker -> db WITH nextJob AS ( SELECT id FROM pgboss.job WHERE state < * AND name LIKE $1 AND startAfter < now() ORDER BY priority DESC, createdOn, id LIMIT $2 FOR UPDATE SKIP LOCKED ) UPDATE pgboss.job j SET state = *, startedOn = now(), retryCount = CASE WHEN state = * THEN retryCount + * ELSE retryCount END FROM nextJob WHERE j.id = nextJob.id RETURNING j.id, name, data, EXTRACT(epoch FROM expireIn) AS expire_in_seconds", nth: 13 }, node: db, for: 289s }
found:
  seed: incidents-1
  fingerprint: no-uncaught-exception:state:delivered
  version: 0.14.0
  needs:
    - kill-1
  runsWithout:
    kill-1: 1
  crash: "Error: connect ECONNREFUSED #"
