name: etcd-linearizable-seed-b-14-linearizable
about: "Shrunk from etcd-linearizable, seed b-14, to 4 faults: blackhole, hold, pause. By default, a member asks a majority before it answers a read."
nodes:
  - { name: etcd, count: 3, command: [ etcd, "--name={name}", --listen-peer-urls=http://0.0.0.0:2380, --listen-client-urls=http://0.0.0.0:2379, "--initial-advertise-peer-urls=http://{name}:2380", "--advertise-client-urls=http://{name}:2379", "--initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380", --snapshot-count=50 ], observe: { role: became (?<role>leader|follower|candidate) at term (?<term>\d+) }, ready: ready to serve client requests, status: [ sh, -c, ETCDCTL_API=3 etcdctl endpoint status --write-out=fields | grep -E 'Leader|Raft|Revision' ], config: { folder: ../../examples/systems/etcd }, stagger: [ 16ms, 37ms, 15ms ] }
faults:
  - { id: hold-1, kind: hold, links: [ [ etcd2, etcd1 ] ], at: 4081ms, for: 632ms }
  - { id: hold-2, kind: hold, links: [ [ etcd1, etcd2 ] ], at: 4292ms, for: 4402ms }
  - { id: blackhole-1, kind: blackhole, links: [ [ etcd1, etcd2 ], [ etcd3, etcd2 ] ], at: 4763ms, for: 4131ms }
  - { id: pause-1, kind: pause, node: etcd2, at: 4764ms, for: 2970ms }
explore: { writeBack: true }
workload:
  - { kind: register, client: ../../examples/workloads/etcd.js, env: { READS: linearizable }, until: 7800ms, keys: 1, revision: 2 }
kernelRevision: 2
found:
  seed: b-14
  fingerprint: I12:complete:delivered
  version: 0.7.0
  rule: linearizable
