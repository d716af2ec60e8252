name: bullmq-delayed-jobs-seed-incidents-1-work-resumes
about: "Shrunk from bullmq-delayed-jobs, seed incidents-1, to 1 fault: half-open."
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ../../examples/systems/libraries/bullmq.cjs, args: [ worker ], after: redis, env: { PACKAGE: bullmq-5.4.2 } }
  - { name: producer, run: ../../examples/systems/libraries/bullmq.cjs, args: [ producer ], after: redis, env: { PACKAGE: bullmq-5.4.2, DELAY_MS: "500" } }
duration: 59s
faults:
  - { id: half-open-1, kind: half-open, at: { after: worker -> redis BZPOPMIN bull:mail:marker, nth: 53 }, links: [ [ worker, redis ], [ producer, redis ] ], end: server, how: reset }
explore: { baseline: 90s }
found:
  seed: incidents-1
  fingerprint: work-resumes:overdue
  version: 0.14.0
  needs:
    - half-open-1
  runsWithout:
    half-open-1: 1
