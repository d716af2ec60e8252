name: lock-among-restarts
about: A waiter needs its group, whose members restart in turn and wait for their clocks each time.
nodes:
  - {
      program: pos-adapter,
      count: 3,
      prefix: pos,
      config:
        {
          buffer: replicated,
          syncInterval: 500ms,
          lockTtl: 2s,
          callTimeout: 500ms,
          recoveryTimeout: 3s,
          failureThreshold: 3,
          batchMax: 2,
          lockWait: 5s,
          maxOffset: 1s,
          successThreshold: 3,
        },
    }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd, clock: { offset: 300ms } }
checks: all
duration: 10600ms
faults:
  - { id: crash-1, kind: crash, nodes: [all], at: 2100ms, until: 2101ms }
  - { id: restart-2, kind: restart, at: { before: pos state role=follower, nth: 8 }, how: stop, down: 1ms }
  - { id: restart-3, kind: restart, at: { before: pos state lock>sync=waiting, nth: 11 }, how: stop, down: 1ms }
  - { id: restart-4, kind: restart, at: { before: pos state role=follower, nth: 11 }, how: stop, down: 1ms }
  - { id: restart-5, kind: restart, at: { before: pos state lock>sync=waiting, nth: 13 }, how: stop, down: 1ms }
workload:
  - { kind: receipts, clients: 1, prefix: till, target: all, rate: 2/s, from: 1s, until: 10600ms }
found:
  seed: "1721"
  fingerprint: I48:overdue
  version: 0.5.0
