name: bullmq-outage-seed-incidents-1-work-resumes
about: "Found in bullmq-outage, seed incidents-1, with 1 fault that could not be dropped: kill."
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ../../examples/systems/libraries/bullmq.cjs, args: [ worker ], after: redis, env: { PACKAGE: bullmq-6.1.2 } }
  - { name: producer, run: ../../examples/systems/libraries/bullmq.cjs, args: [ producer ], after: redis, env: { PACKAGE: bullmq-6.1.2 } }
duration: 76s
faults:
  - { id: kill-1, kind: kill, at: { after: worker -> redis BZPOPMIN bull:mail:marker, nth: 8 }, node: redis, for: 37s }
explore: { baseline: 30s }
found:
  seed: incidents-1
  fingerprint: work-resumes:overdue
  version: 0.14.0
  needs:
    - kill-1
  runsWithout:
    kill-1: 1
