name: postgres-repeatable-read
about: PostgreSQL's REPEATABLE READ is snapshot isolation, which allows write skew (G2-item).
nodes: [{ name: db, program: postgres }]
workload: [{ kind: list-append, client: ./postgres.js, env: { LEVEL: REPEATABLE READ }, until: 5s }]
