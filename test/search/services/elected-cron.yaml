name: elected-cron
nodes:
  - { name: cache, program: redis }
  - { name: cron, run: ./elected-cron.js, count: 2, after: cache }
checks: [{ at-most-once: { line: 'ran batch (\d+)' } }]
duration: 30s
