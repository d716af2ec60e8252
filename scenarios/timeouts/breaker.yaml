# yaml-language-server: $schema=../../schema/scenario.json
name: breaker
about: A shop's uplink flaps for a minute, with drops of 1 to 15 s, while its till goes on selling.
nodes:
  - { program: pos-adapter, name: pos, config: { callTimeout: 500ms, retriesMax: 100 } }
  - { program: redis, name: redis }
  - { program: ofd, name: ofd }
workload:
  - { kind: receipts, prefix: till, rate: 1/s, until: 65s }
faults:
  - {
      id: flap,
      kind: flap,
      shape: { shape: split, groups: [[pos], [ofd]] },
      down: { min: 1s, max: 15s },
      up: { min: 2s, max: 10s },
      at: 5s,
      for: 60s,
    }
duration: 150s
matrix:
  nodes.pos.config.failureThreshold: [1, 2, 3, 5]
  nodes.pos.config.recoveryTimeout: [2s, 5s, 15s, 60s]
