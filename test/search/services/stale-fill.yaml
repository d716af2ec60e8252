name: stale-fill
nodes:
  - { name: cache, program: redis }
  - { name: outside, run: ./outside.js }
  - { name: api, run: ./stale-fill.js, count: 2, after: cache }
workload: [{ run: ./stale-fill-client.js, after: [api, outside] }]
