name: node-resque-lock-fixed
nodes:
  - { name: redis, program: redis }
  - { name: scheduler, run: ./node-resque.cjs, count: 2, after: redis, env: { PACKAGE: node-resque-9.3.8 } }
duration: 30s
