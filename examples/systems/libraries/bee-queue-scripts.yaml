name: bee-queue-scripts
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ./bee-queue.cjs, args: [worker], after: redis, env: { PACKAGE: bee-queue-1.2.2 } }
  - { name: producer, run: ./bee-queue.cjs, args: [producer], after: redis, env: { PACKAGE: bee-queue-1.2.2 } }
duration: 30s
