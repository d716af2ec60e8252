name: check-then-act
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ./check-then-act.js, count: 2, after: cache }
workload:
  - kind: http
    target: http://api1
    clients: 1
    rate: 1/s
    until: 6s
    steps:
      - { request: "POST /redeem/c{n}", expect: [200, 409] }
  - kind: http
    target: http://api2
    from: 500ms
    rate: 1/s
    until: 6s
    steps:
      - { request: "POST /redeem/c{n}", expect: [200, 409] }
checks: [{ at-most-once: { line: 'granted (\S+)' } }]
