name: postgres-asynchronous-seed-1-set-complete
about: "Shrunk from postgres-asynchronous, seed 1, to 1 fault: partition. A standby that is cut off promotes itself. The old primary then follows it, without the rows that only it had."
nodes:
  - { name: db1, command: [ ../../commands/postgres/start.sh ], env: { STANDBY: db2 }, ready: ready to accept connections, config: { folder: ../../examples/systems/postgres } }
  - { name: db2, command: [ ../../commands/postgres/start.sh ], env: { PRIMARY: db1 }, after: db1, ready: started streaming WAL, config: { folder: ../../examples/systems/postgres } }
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [ [ db1 ], [ db2 ] ], at: 3s, for: 14380ms }
explore: { writeBack: true }
workload:
  - { kind: set, client: ../../examples/workloads/postgres-set.js, after: db2, rate: 30/s, until: 17s }
found:
  seed: "1"
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
