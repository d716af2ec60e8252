name: node-redis-resubscribe-seed-incidents-1-work-resumes
about: "Found in node-redis-resubscribe, seed incidents-1, with 1 fault that could not be dropped: restart."
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: subscriber, run: ../../examples/systems/libraries/node-redis.cjs, args: [ subscriber ], after: redis, env: { PACKAGE: node-redis-4.0.0 } }
  - { name: publisher, run: ../../examples/systems/libraries/node-redis.cjs, args: [ publisher ], after: redis, env: { PACKAGE: node-redis-4.0.0 } }
duration: 3s
faults:
  - { id: restart-1, kind: restart, at: { before: publisher -> redis PUBLISH news, nth: 2 }, node: redis, how: stop, down: 1ms }
explore: { baseline: 30s }
found:
  seed: incidents-1
  fingerprint: work-resumes:overdue
  version: 0.14.0
  needs:
    - restart-1
  runsWithout:
    restart-1: 2
