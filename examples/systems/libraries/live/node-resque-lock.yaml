# For `faultline run --live`. It passes with node-resque-9.3.8.
name: node-resque-lock-live
nodes:
  - { name: redis, program: redis }
  - name: scheduler
    run: ../node-resque.cjs
    count: 2
    after: redis
    env: { PACKAGE: node-resque-5.3.2 }
    observe: { queue=polled: ^polls }
faults:
  - { id: kill, kind: kill, at: { after: scheduler -> redis SET* }, for: 1s }
checks:
  - eventually: { queue: polled, within: 15s, after: kill.stop, fresh: true }
duration: 30s
