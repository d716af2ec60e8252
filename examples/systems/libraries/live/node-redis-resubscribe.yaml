# For `faultline run --live`. It passes with node-redis-4.0.1.
name: node-redis-resubscribe-live
nodes:
  - { name: redis, program: redis }
  - name: subscriber
    run: ../node-redis.cjs
    args: [subscriber]
    after: redis
    env: { PACKAGE: node-redis-4.0.0 }
    observe: { news=received: ^got }
  - { name: publisher, run: ../node-redis.cjs, args: [publisher], after: redis, env: { PACKAGE: node-redis-4.0.0 } }
faults:
  - { id: outage, kind: kill, node: redis, at: 10s, for: 1s }
checks:
  - eventually: { news: received, within: 10s, after: outage.stop, fresh: true }
duration: 24s
