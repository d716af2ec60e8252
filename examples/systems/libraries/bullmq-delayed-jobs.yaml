name: bullmq-delayed-jobs
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ./bullmq.cjs, args: [worker], after: redis, env: { PACKAGE: bullmq-5.4.2 } }
  - { name: producer, run: ./bullmq.cjs, args: [producer], after: redis, env: { PACKAGE: bullmq-5.4.2, DELAY_MS: 500 } }
duration: 90s
