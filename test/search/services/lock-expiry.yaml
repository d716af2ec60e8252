name: lock-expiry
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ./lock-expiry.js, count: 2, after: cache }
workload:
  - kind: http
    target: http://api
    clients: 2
    rate: 2/s
    until: 6s
    steps:
      - { request: POST /invoices }
checks: [{ at-most-once: { line: 'issued (\d+)' } }]
