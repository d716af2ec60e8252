name: postgres-snapshot-isolation
about: PostgreSQL's REPEATABLE READ keeps the level that it promises.
nodes: [{ name: db, program: postgres }]
workload: [{ kind: list-append, client: ./postgres.js, env: { LEVEL: REPEATABLE READ }, until: 5s }]
checks: [all, { isolation: { level: snapshot-isolation } }]
