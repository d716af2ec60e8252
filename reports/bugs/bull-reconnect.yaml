name: bull-reconnect-seed-incidents-1-work-resumes
about: "Shrunk from bull-reconnect, seed incidents-1, to 2 faults: reset."
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: worker, run: ../../examples/systems/libraries/bull.cjs, args: [ worker ], after: redis, env: { PACKAGE: bull-3.18.0 } }
  - { name: producer, run: ../../examples/systems/libraries/bull.cjs, args: [ producer ], after: redis, env: { PACKAGE: bull-3.18.0 } }
duration: 16s
faults:
  - { id: reset-1, kind: reset, at: { after: worker -> redis BRPOPLPUSH bull:mail:wait, nth: 6 }, links: [ [ producer, redis ], [ worker, redis ] ] }
  - { id: reset-5, kind: reset, at: { before: worker -> redis INFO, nth: 7 } }
explore: { without: [ partitions, power-loss ], baseline: 30s }
found:
  seed: incidents-1
  fingerprint: work-resumes:overdue
  version: 0.14.0
  needs:
    - reset-1
    - reset-5
  runsWithout:
    reset-1: 5
    reset-5: 5
