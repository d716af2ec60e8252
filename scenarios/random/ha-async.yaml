# yaml-language-server: $schema=../../schema/scenario.json
name: ha-async
about: >-
  A group whose primary answers writes when its own disk has them, and whose replicas follow. Each seed draws who may lead and how it is promoted,
  whether replicas write by a halt lock, and what breaks.
source: our own chaos
nodes:
  - {
      program: ha-node,
      count: 3,
      config: { durability: async, isolation: true, electionTimeout: 300ms, heartbeat: 50ms },
    }
workload:
  - { clients: 4, kind: kv, rate: 8/s, target: any, keys: 3 }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } } }
plan:
  count: 1..6
  incidents: 1..3
  window: [1s, 7s]
  stragglers: true
  vary:
    nodes[0].count: [3, 3, 3, 3, 3, 4, 5, 5, 6, 7]
    nodes[0].config.detector: [null, null, adaptive, phi]
    nodes[0].config.strategy: [null, rollback_to_checkpoint]
    nodes[0].config.retention: [null, 1s]
    nodes[0].config.batchMax: [null, 2]
    nodes[0].config.windowMax: [null, null, 2]
    nodes[0].config.partSize: [null, 128]
    nodes[0].config.guard: [null, null, { interval: 5, poll: 100ms }]
    nodes[0].config:
      - {}
      - {}
      - { promotion: isolate }
      - { promotion: isolate, witnesses: [n3] }
      - { election: static, primary: n1 }
    nodes[0].config.halt: [null, null, { ttl: 500ms, acquireTimeout: 2s, sweep: 100ms, keep: 200ms }]
    # What primaries tell the isolation device may come late, and after what their successors told it.
    faults:
      - []
      - []
      - - kind: jitter
          links: [[n1, isolation], [n2, isolation], [n3, isolation]]
          upTo: 3s
          at: 1s
          until: 9s
          optional: true
    workload[0]: [{}, {}, { clients: 8, rate: 60/s }]
    # Many keys keep a wrong value for long enough to be read.
    workload[0].keys: [3, 20]
    workload[0].config: [{}, { readPercent: 50 }]
    network:
      [
        {},
        { latency: { logNormal: null, uniform: { min: 1ms, max: 15ms } } },
        { latency: { logNormal: null, constant: 10ms } },
      ]
    disk: [null, { model: posix }]
    plan.kinds:
      - null
      - null
      - [partition, flap, crash, kill, pause]
      - [partition, step, skew, drift, pause, restart]
      - [hold, delay, jitter, loss, duplicate, reorder, partition]
      - [disk-slow, disk-stuck, disk-torn-write, crash, rolling-restart, partition]
explore: {}
checks: all
duration: 17s
