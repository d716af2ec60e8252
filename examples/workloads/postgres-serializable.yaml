name: postgres-serializable
about: At SERIALIZABLE, PostgreSQL aborts a transaction that would close a cycle.
nodes: [{ name: db, program: postgres }]
workload: [{ kind: list-append, client: ./postgres.js, env: { LEVEL: SERIALIZABLE }, until: 5s }]
