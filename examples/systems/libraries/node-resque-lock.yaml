name: node-resque-lock
nodes:
  - { name: redis, program: redis }
  - { name: scheduler, run: ./node-resque.cjs, count: 2, after: redis, env: { PACKAGE: node-resque-5.3.2 } }
duration: 30s
