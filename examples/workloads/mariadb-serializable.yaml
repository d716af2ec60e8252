name: mariadb-serializable
about: At SERIALIZABLE, MariaDB locks the rows that a transaction reads.
nodes: [{ name: db, program: mariadb, config: { database: test } }]
workload: [{ kind: list-append, client: ./mariadb.js, env: { LEVEL: SERIALIZABLE }, until: 5s }]
