name: node-redis-resubscribe-fixed
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: subscriber, run: ./node-redis.cjs, args: [subscriber], after: redis, env: { PACKAGE: node-redis-4.0.1 } }
  - { name: publisher, run: ./node-redis.cjs, args: [publisher], after: redis, env: { PACKAGE: node-redis-4.0.1 } }
duration: 30s
