name: node-resque-lock-seed-incidents-2-work-resumes
about: "Shrunk from node-resque-lock, seed incidents-2, to 1 fault: kill."
nodes:
  - { name: redis, program: redis }
  - { name: scheduler, run: ../../examples/systems/libraries/node-resque.cjs, count: 2, after: redis, env: { PACKAGE: node-resque-5.3.2 } }
faults:
  - { id: start-up-2, kind: kill, at: { after: scheduler -> redis SETNX resque:resque_scheduler_master_lock, nth: 2 }, for: 1ms }
duration: 10s
explore: { baseline: 30s }
found:
  seed: incidents-2
  fingerprint: work-resumes:overdue
  version: 0.14.0
  needs:
    - start-up-2
  runsWithout:
    start-up-2: 3
