name: mongodb-statements
nodes: [{ name: db, program: mongodb, config: { database: test, init: ./init.json } }]
workload: [{ run: ./documents.mjs, after: db }]
checks: [no-uncaught-exception]
