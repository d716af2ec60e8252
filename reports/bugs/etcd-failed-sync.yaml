name: etcd-failed-sync
about: "Reduced manually from etcd-alone. The failed write crosses a page boundary. A single member of etcd, with its default settings."
nodes:
  - { name: etcd, command: [ etcd, --listen-client-urls=http://0.0.0.0:2379, --advertise-client-urls=http://etcd:2379 ], ready: ready to serve client requests, config: { folder: ../../examples/systems/etcd }, restart: and-report }
explore: { writeBack: true }
faults:
  - { id: disk-fsync-fails-1, kind: disk-fsync-fails, node: etcd, at: { before: etcd disk sync default.etcd/member/wal/*, nth: 41 }, for: 500ms }
  - { id: restart-1, kind: restart, node: etcd, how: start, at: 2314ms }
  - { id: crash-1, kind: crash, node: etcd, at: 3823ms, for: 30ms }
workload:
  - { kind: register, client: ../../examples/workloads/etcd.js, until: 6600ms }
found:
  seed: renewed-6
  fingerprint: I12:complete:delivered
  version: 0.14.0
