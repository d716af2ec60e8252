name: bullmq-outage
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ./bullmq.cjs, args: [worker], after: redis, env: { PACKAGE: bullmq-6.1.2 } }
  - { name: producer, run: ./bullmq.cjs, args: [producer], after: redis, env: { PACKAGE: bullmq-6.1.2 } }
duration: 30s
