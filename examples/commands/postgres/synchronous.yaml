# The primary confirms an order only once the standby has it, so the promotion loses none.
name: postgres-synchronous
nodes:
  - { name: db1, command: [./start.sh], env: { SYNCHRONOUS: "*" }, ready: ready to accept connections }
  - { name: db2, command: [./start.sh], env: { PRIMARY: db1 }, after: db1, ready: started streaming WAL }
workload:
  - { run: ./client.mjs, after: db2 }
faults:
  - { kind: partition, shape: split, groups: [[db1], [db2]], at: 3s }
duration: 20s
