use: [./definitions.mjs]
nodes:
  - { name: api, program: http-stub, config: { routes: { GET /ping: {} } } }
  - { name: app, run: ./poller.mjs, after: api }
incidents: { only: [api blinks], timings: 1 }
duration: 10s
