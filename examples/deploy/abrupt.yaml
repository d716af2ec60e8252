name: abrupt
nodes:
  - { name: api, run: ./server.js, count: 2 }
  - { name: lb, program: load-balancer, config: { to: "api:3000", health: /health, interval: 1s, delay: 1s } }
workload:
  - kind: http
    target: http://lb
    clients: 2
    rate: 5/s
    until: 15s
    steps: [{ request: POST /quotes, json: { count: { between: [1, 3] } }, expect: 200 }]
faults:
  - { kind: rolling-restart, nodes: [api], how: stop, down: 500ms, gap: 3s, at: [1s, 2s] }
checks: [{ never: { request: failed } }]
