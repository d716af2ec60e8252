nodes:
  - { name: api, run: ./shop.mjs, restart: always }
  - { name: pay, program: http-stub, config: { routes: { POST /charges: { status: 201 } } } }
workload:
  - { kind: http, target: "http://api", rate: 1/s, until: 10s, steps: [{ request: "POST /orders/{uuid}" }] }
incidents: all
