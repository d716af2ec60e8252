# yaml-language-server: $schema=../../schema/scenario.json
name: ryw-sessions
about: >-
  Browsers whose requests go to any node of a group with read-your-writes proxies. Each seed draws how the primary comes to be, the proxies'
  settings, the network and what breaks.
source: our own chaos
nodes:
  - { program: ryw-proxy, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms, proxy: { readTimeout: 1s } } }
workload:
  - { kind: sessions, clients: 4, rate: 24/s, keys: 1, from: 1s, config: { reads: 2 } }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  count: 1..5
  incidents: 0..2
  window: [1s, 7s]
  stragglers: true
  vary:
    nodes[0].count: [3, 3, 4, 5]
    nodes[0].config.proxy.monotonicReads: [null, true]
    nodes[0].config.detector: [null, null, adaptive, phi]
    nodes[0].config: [{}, {}, {}, { election: static, primary: n1 }]
    # One link is dead; both its ends hear the others.
    faults:
      - []
      - []
      - - kind: partition
          shape: links
          links: [[leader, any-follower]]
          both: true
          at: 2500ms
          until: 6s
          optional: true
    workload[0]: [{}, { keys: 2, config: { reads: 9 } }]
    network: [{}, { latency: { logNormal: null, uniform: { min: 1ms, max: 15ms } } }]
    plan.kinds:
      - null
      - [partition, crash, pause, restart]
      - [delay, hold, jitter, partition]
explore: {}
checks: all
duration: 13s
