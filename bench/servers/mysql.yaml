name: mysql-statements
nodes: [{ name: db, program: mysql, config: { database: test, init: ./init.sql } }]
workload: [{ run: ./sql.mjs, after: db }]
checks: [no-uncaught-exception]
