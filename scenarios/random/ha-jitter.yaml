# yaml-language-server: $schema=../../schema/scenario.json
name: ha-jitter
about: >-
  A group whose messages take about as long as its lease, or longer than an election. So answers arrive just after a lease has ended, and
  votes arrive in a later term. Each seed draws the jitter, and a storm on top of it.
source: our own chaos
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms } }
workload:
  - { clients: 2, kind: kv, rate: 4/s, target: any, keys: 3 }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
faults:
  - { kind: jitter, nodes: [all], upTo: 200ms, at: 1s, until: 14s, optional: true }
plan:
  window: [1s, 14s]
  kinds: [partition, hold, delay, duplicate, reorder]
  vary:
    nodes[0].count: [3, 3, 5]
    faults[0].upTo: [150ms, 200ms, 300ms, 500ms, 800ms]
explore: {}
checks: all
duration: 22s
