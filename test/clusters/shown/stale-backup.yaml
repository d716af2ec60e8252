name: stale-backup-shown
nodes:
  - { name: kv, count: 3, run: ../stale-backup.js }
  - { name: views, run: ../stale-backup.js }
workload: [{ kind: register, client: ../clients/register.js, target: kv, rate: 30/s, until: 10s }]
faults:
  - { kind: partition, shape: split, groups: [[kv1], [kv2, kv3, views]], at: 2s, for: 4s }
