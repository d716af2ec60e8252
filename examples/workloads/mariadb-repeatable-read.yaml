name: mariadb-repeatable-read
about: At MariaDB's REPEATABLE READ, a write sees newer data than the transaction's reads (G-single).
nodes: [{ name: db, program: mariadb, config: { database: test } }]
workload: [{ kind: list-append, client: ./mariadb.js, env: { LEVEL: REPEATABLE READ }, until: 5s }]
