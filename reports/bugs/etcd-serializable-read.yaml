name: etcd-serializable-seed-s1-linearizable
about: "Shrunk from etcd-serializable, seed s1, to 1 fault: jitter. A member answers a serializable read from its own copy, which may be stale."
nodes:
  - { name: etcd, count: 3, command: [ etcd, "--name={name}", --listen-peer-urls=http://0.0.0.0:2380, --listen-client-urls=http://0.0.0.0:2379, "--initial-advertise-peer-urls=http://{name}:2380", "--advertise-client-urls=http://{name}:2379", "--initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380" ], observe: { role: became (?<role>leader|follower|candidate) at term (?<term>\d+) }, ready: ready to serve client requests, config: { folder: ../../examples/systems/etcd } }
faults:
  - { id: jitter-1, kind: jitter, links: [ [ etcd1, etcd3 ], [ etcd2, etcd3 ] ], both: true, upTo: 255ms, at: 3982ms, for: 4580ms }
explore: { writeBack: true }
workload:
  - { kind: register, client: ../../examples/workloads/etcd.js, env: { READS: serializable }, until: 7400ms }
found:
  seed: s1
  fingerprint: I12:complete:delivered
  version: 0.14.0
