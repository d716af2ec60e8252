name: counter
nodes:
  - { name: cache, program: redis }
  - { name: api, run: ./server.js, count: 2, after: cache, restart: always, envFile: test.env }
workload:
  - { run: ./client.js, count: 2, after: api }
finally:
  - { run: ./check.js }
