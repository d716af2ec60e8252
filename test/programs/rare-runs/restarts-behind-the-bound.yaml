name: restarts-behind-the-bound
about: A hybrid clock restarts twice while its wall clock stays behind its bound.
nodes:
  - {
      program: pos-adapter,
      prefix: pos,
      config:
        {
          syncInterval: 500ms,
          lockTtl: 10s,
          callTimeout: 2s,
          recoveryTimeout: 3s,
          failureThreshold: 3,
          successThreshold: 2,
          retriesMax: 3,
          batchMax: 2,
        },
    }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
checks: all
duration: 12600ms
faults:
  - { id: step-1, kind: step, node: ofd1, by: -3988ms, at: 2s }
  - { id: step-2, kind: step, node: ofd1, by: -3250ms, at: 8s }
  - { id: step-4, kind: step, node: ofd1, by: -3132ms, at: 11s }
  - { id: step-5, kind: step, node: ofd1, by: -2936ms, at: 6s }
  - { id: crash-1, kind: crash, nodes: [all], at: 4s, until: 4001ms }
  - { id: crash-2, kind: crash, nodes: [all], at: 9s, until: 9001ms }
  - {
      id: partition-1,
      kind: partition,
      node: callee,
      at: { before: redis -> pos message redis.reply },
      shape: isolate,
      for: 10s,
    }
workload:
  - { kind: receipts, prefix: till, rate: 3/s, from: 1s, until: 12600ms }
found:
  seed: "347"
  fingerprint: I32:point:delivered
  version: 0.5.0
