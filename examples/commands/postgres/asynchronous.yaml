# A standby that is cut off promotes itself, while the old primary goes on confirming orders.
name: postgres-asynchronous
nodes:
  - { name: db1, command: [./start.sh], ready: ready to accept connections }
  - { name: db2, command: [./start.sh], env: { PRIMARY: db1 }, after: db1, ready: started streaming WAL }
workload:
  - { run: ./client.mjs, after: db2 }
faults:
  - { kind: partition, shape: split, groups: [[db1], [db2]], at: 3s }
duration: 20s
