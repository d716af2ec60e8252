# yaml-language-server: $schema=../../schema/scenario.json
name: ha-quorum
about: >-
  A group that answers writes when a majority has them. Each seed draws its size, members, settings, clients, network, disks and clocks, and what
  breaks: faults, and what operators do.
source: our own chaos
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms } }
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
    nodes[0].config.reads: [null, read-index]
    nodes[0].config.snapshotEntries: [null, null, 3, 8, 40]
    nodes[0].config.batchMax: [null, 2]
    nodes[0].config.windowMax: [null, null, 1]
    nodes[0].config.partSize: [null, 256]
    nodes[0].config.isolation: [null, true]
    nodes[0].config.guard: [null, null, { interval: 5, poll: 100ms }]
    nodes[0].config.watchdog: [null, null, 1s]
    nodes[0].config: [{}, {}, {}, {}, { learners: [n3] }, { witnesses: [n2] }, { weights: { n1: 2 } }]
    nodes[0].clock: [null, null, null, { offset: 250ms, ppm: 150 }]
    # A write that takes longer than an election timeout makes a node unhealthy.
    faults:
      - []
      - []
      - []
      - []
      - [{ kind: disk-slow, nodes: [all], syncBy: 340ms, at: 2s, for: 1500ms, optional: true }]
      - [{ kind: disk-slow, node: leader, syncBy: 400ms, at: 2s, for: 2s, optional: true }]
    workload[0]:
      [
        {},
        {},
        { clients: 12, rate: 60/s },
        { clients: 20, rate: 300/s, target: leader, until: 7s },
        { clients: 30, rate: 300/s, until: 7s, config: { operationTimeout: 250ms } },
        { config: { readPercent: 50 } },
      ]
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
duration: 13s
