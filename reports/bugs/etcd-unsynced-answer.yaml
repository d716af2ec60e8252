name: etcd-alone-seed-s1-linearizable
about: "Shrunk from etcd-alone, seed s1, to 1 fault: crash. A single member of etcd, with its default settings."
nodes:
  - { name: etcd, command: [ etcd, --listen-client-urls=http://0.0.0.0:2379, --advertise-client-urls=http://etcd:2379 ], ready: ready to serve client requests, config: { folder: ../../examples/systems/etcd } }
faults:
  - { id: crash-1, kind: crash, node: etcd, at: { answered: c1 -> etcd POST /v3/kv/txn }, for: 10ms }
explore: { writeBack: true }
workload:
  - { kind: register, client: ../../examples/workloads/etcd.js, until: 7800ms }
found:
  seed: s1
  fingerprint: I12:complete:delivered
  version: 0.14.0
