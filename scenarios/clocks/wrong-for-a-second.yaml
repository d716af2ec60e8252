# yaml-language-server: $schema=../../schema/scenario.json
name: wrong-for-a-second
about: >-
  The wall clock of an adapter is a day ahead for a second, and the adapter restarts later. Its stamps stay near the real time, so the OFD
  rejects none of them.
nodes:
  - { program: pos-adapter, prefix: pos, config: { syncInterval: 2s } }
  - { program: redis, prefix: redis }
  - { program: ofd, prefix: ofd }
workload:
  - { kind: receipts, clients: 1, prefix: till, target: all, rate: 2/s, from: 2s, until: 25s }
faults:
  - { id: wrong, kind: step, node: pos1, by: 86400s, at: 5s }
  - { id: corrected, kind: step, node: pos1, by: -86400s, at: 6200ms }
  - { id: restart, kind: kill, node: pos1, at: 10s, for: 1s }
checks: all
expect:
  - { metric: rejected-stamps, max: 0 }
  - { metric: hlc-lead, max: 5s }
  - { all-of: [pos1], state: { buffer: drained }, by: 45s, lasting: 5s }
duration: 60s
