# yaml-language-server: $schema=../../schema/scenario.json
name: five-components
about: A replicated database (db1 to db3), and two points of sale (pos1 and pos2) that report the receipts of cash registers (till) to a tax service (OFD).
nodes:
  - { program: ha-node, name: db, count: 3 } # split-brain detector, write fencer
  - program: pos-adapter # lock, circuit breaker, hybrid logical clock
    name: pos
    count: 2
    config: { lockTtl: 1s, callTimeout: 500ms, failureThreshold: 1, recoveryTimeout: 4s }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload: [{ kind: kv, rate: 20/s }, { kind: receipts, prefix: till, rate: 8/s, from: 6s }]
faults:
  - { kind: partition, shape: isolate, node: leader, at: 2s, for: 3s }
  - { kind: flap, shape: { shape: isolate, node: pos1 }, down: 1.2s, up: 0.3s, for: 4.2s,
      at: { before: pos1 -> ofd1 message * } }
  - { kind: skew, node: pos2, offset: -3s, at: 13s, for: 4s }
duration: 18s
