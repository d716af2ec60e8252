name: mongodb-w1-seed-s13-set-complete
about: "Shrunk from mongodb-w1, seed s13, to 3 faults: partition, write-burst. With w=1, a primary that is cut off acknowledges writes, which it later rolls back."
nodes:
  - { name: db, program: mongodb, count: 3, config: { settings: { electionTimeoutMillis: 2000 } } }
network: { latency: 1ms }
explore: { writeBack: true }
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [ [ db1 ], [ db2, db3 ] ], at: 823ms, for: 9550ms }
  - { id: write-burst-1, kind: write-burst, node: db1, quiet: 19940ms, at: 823ms }
  - { id: partition-2, kind: partition, shape: split, groups: [ [ db2 ], [ db1, db3 ] ], at: 11105ms, for: 400ms }
workload:
  - { kind: set, client: ../../examples/workloads/mongodb.js, env: { W: "1" }, until: 12200ms }
found:
  seed: s13
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
