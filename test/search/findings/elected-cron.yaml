name: elected-cron-seed-194-at-most-once-ran-batch-d
nodes:
  - { name: cache, program: redis }
  - { name: cron, run: ../services/elected-cron.js, count: 2, after: cache }
checks:
  - { at-most-once: { line: ran batch (\d+) } }
duration: 37100ms
faults:
  - { id: pause-1, kind: pause, at: { after: cron -> cache GET last-batch }, for: 37s }
found:
  seed: "194"
  fingerprint: at-most-once /ran batch (\d+)/:point:delivered
  version: 0.4.0
