name: bullmq-outage-fixed
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ./bullmq.cjs, args: [worker], after: redis, env: { PACKAGE: bullmq-6.3.3 } }
  - { name: producer, run: ./bullmq.cjs, args: [producer], after: redis, env: { PACKAGE: bullmq-6.3.3 } }
duration: 30s
