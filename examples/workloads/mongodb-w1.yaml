name: mongodb-w1
about: With w=1, a primary that is cut off acknowledges writes, which it later rolls back.
nodes: [{ name: db, program: mongodb, count: 3, config: { settings: { electionTimeoutMillis: 2000 } } }]
workload: [{ kind: set, client: ./mongodb.js, env: { W: 1 }, until: 14s }]
# After a shorter partition, the new primary may still be catching up, and then gets the writes from db1.
faults: [{ kind: partition, shape: split, groups: [[db1], [db2, db3]], at: 2s, for: 10s }]
