# yaml-language-server: $schema=../../schema/scenario.json
name: clocks
about: The holder of a lock of 10 s loses Redis while its clock runs slow, and the wall clock of one adapter is ahead.
nodes:
  - { program: pos-adapter, name: pos, count: 2, config: { lockTtl: 10s, lockWait: 15s, maxOffset: 10s } }
  - { program: redis, name: redis }
  - { program: ofd, name: ofd }
workload:
  - { kind: receipts, prefix: till, clients: 2, target: all, rate: 20/s, until: 2s }
faults:
  - { id: busy, kind: ofd-slow, by: 900ms, at: 0s, for: 15s }
  - { id: drift, kind: drift, node: pos, ppm: -200, at: 0s }
  - { id: skew, kind: skew, node: pos2, offset: 1s, at: 0s }
  - { id: cut, kind: partition, shape: split, groups: [["holder(sync)"], [redis]], at: 3s, for: 12s }
duration: 25s
matrix:
  faults.drift.ppm: [-200, -10000, -20000, -50000, -100000]
  faults.skew.offset: [1s, 9s, 11s, 1min]
