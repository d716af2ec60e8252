# For `faultline run --live`. It passes with bullmq-6.3.3.
name: bullmq-outage-live
nodes:
  - { name: redis, program: redis }
  - name: worker
    run: ../bullmq.cjs
    args: [worker]
    after: redis
    env: { PACKAGE: bullmq-6.1.2 }
    observe: { job=done: ^did job }
  - { name: producer, run: ../bullmq.cjs, args: [producer], after: redis, env: { PACKAGE: bullmq-6.1.2 } }
faults:
  - { id: outage, kind: kill, node: redis, at: 12s, for: 10s }
checks:
  - eventually: { job: done, within: 25s, after: outage.stop, fresh: true }
duration: 50s
