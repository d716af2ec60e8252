name: mongodb-majority
about: With w=majority, a primary that is cut off acknowledges nothing.
nodes: [{ name: db, program: mongodb, count: 3, config: { settings: { electionTimeoutMillis: 2000 } } }]
# The client reads without a read concern, so it may see an element that is never acknowledged, and then rolled back.
workload: [{ kind: set, client: ./mongodb.js, env: { W: majority }, until: 14s, durableReads: false }]
faults: [{ kind: partition, shape: split, groups: [[db1], [db2, db3]], at: 2s, for: 10s }]
