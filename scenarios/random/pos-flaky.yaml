# yaml-language-server: $schema=../../schema/scenario.json
name: pos-flaky
about: >-
  One till whose OFD fails some of its calls all the time, so that failures and successes alternate at the breaker. Each seed draws their
  share, and a storm on top of it.
source: our own chaos
nodes:
  - { program: pos-adapter, prefix: pos, config: { syncInterval: 500ms, recoveryTimeout: 1s, failureThreshold: 3 } }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, prefix: till, rate: 1/s, from: 1s, until: 60s }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { kind: ofd-fails, share: 30%, at: 2s, until: 60s, optional: true }
plan:
  window: [2s, 60s]
  targets: [pos1, redis1]
  kinds: [delay, pause, redis-slow]
  vary:
    faults[0].share: [20%, 30%, 50%]
    nodes[0].config.failureThreshold: [2, 3]
explore: {}
checks: all
duration: 120s
