name: bee-queue-scripts-seed-incidents-1-recovers
about: "Found in bee-queue-scripts, seed incidents-1, with 1 fault that could not be dropped: restart."
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ../../examples/systems/libraries/bee-queue.cjs, args: [ worker ], after: redis, env: { PACKAGE: bee-queue-1.2.2 } }
  - { name: producer, run: ../../examples/systems/libraries/bee-queue.cjs, args: [ producer ], after: redis, env: { PACKAGE: bee-queue-1.2.2 } }
duration: 34100ms
faults:
  - { id: restart-1, kind: restart, at: { after: worker -> redis BRPOPLPUSH bq:mail:waiting }, node: redis, how: stop, down: 1ms }
explore: { baseline: 30s }
found:
  seed: incidents-1
  fingerprint: recovers:sent:delivered
  version: 0.14.0
  needs:
    - restart-1
  runsWithout:
    restart-1: 2
