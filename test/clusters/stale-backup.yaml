name: stale-backup
nodes:
  - { name: kv, count: 3, run: ./stale-backup.js }
  - { name: views, run: ./stale-backup.js }
workload: [{ kind: register, client: ./clients/register.js, target: kv, rate: 30/s }]
