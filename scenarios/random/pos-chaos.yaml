# yaml-language-server: $schema=../../schema/scenario.json
name: pos-chaos
about: >-
  Three tills' adapters with a Redis and an OFD under a plan that each seed draws for itself: adapters that crash and stand still, a Redis that
  forgets or is slow, an OFD that does not answer or is asked twice. When everything has healed, every receipt has arrived once and in order.
source: our own chaos
nodes:
  - {
      program: pos-adapter,
      count: 3,
      prefix: pos,
      config: { buffer: replicated, lockTtl: 5s, recoveryTimeout: 10s, callTimeout: 1s, announce: true },
    }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, clients: 3, prefix: till, target: all, rate: 4/s, from: 2s, until: 30s }
network: { latency: { logNormal: { median: 4ms, p99: 60ms } }, loss: 1% }
plan: { count: 2..8, window: [5s, 30s], stragglers: true, targets: [leader, any-follower, random(1), redis1, ofd1] }
explore: {}
checks: all
expect:
  - { all-of: [pos1, pos2, pos3], state: { buffer: drained }, by: 80s, lasting: 5s }
sometimes:
  - { name: the breaker to the OFD opened, state: { "breaker>ofd": open } }
duration: 90s
