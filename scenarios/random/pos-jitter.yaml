# yaml-language-server: $schema=../../schema/scenario.json
name: pos-jitter
about: >-
  Tills that wait for a short lock, and hold it for long because the OFD is slow. Their requests overtake each other and arrive after their
  timeouts, so locks run out in the middle of a sync. Each seed draws the jitter, and a storm on top of it.
source: our own chaos
nodes:
  - program: pos-adapter
    count: 3
    prefix: pos
    config: { buffer: replicated, syncInterval: 500ms, lockTtl: 2s, lockWait: 5s, callTimeout: 2s, recoveryTimeout: 1s }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, clients: 2, prefix: till, target: all, rate: 4/s, from: 1s, until: 24s }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - {
      kind: jitter,
      links: [[pos1, redis1], [pos2, redis1], [pos3, redis1]],
      upTo: 2s,
      at: 4s,
      until: 26s,
      optional: true,
    }
  - { kind: jitter, links: [[pos1, ofd1], [pos2, ofd1], [pos3, ofd1]], upTo: 3s, at: 2s, until: 26s, optional: true }
plan:
  window: [2s, 26s]
  targets: [redis1, ofd1]
  kinds: [blackhole, hold, ofd-slow]
  vary:
    faults[0].upTo: [1s, 2s, 3s]
    faults[1].upTo: [1s, 3s, 6s]
explore: {}
checks: all
duration: 55s
