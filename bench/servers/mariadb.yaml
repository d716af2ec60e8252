name: mariadb-statements
nodes: [{ name: db, program: mariadb, config: { database: test, init: ./init.sql } }]
workload: [{ run: ./sql.mjs, after: db }]
checks: [no-uncaught-exception]
