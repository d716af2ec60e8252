# yaml-language-server: $schema=../../schema/scenario.json
name: wiped-voter
about: >-
  One follower lags, the leader is cut off, and the other follower starts with an empty disk. The two followers elect nobody, since only
  the leader has the last acknowledged writes.
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms } }
workload:
  - { clients: 3, kind: kv, rate: 20/s, target: any }
faults:
  - { id: lag, kind: partition, shape: isolate, nodes: [any-follower], at: 3s, for: 2s }
  - { id: cut, kind: partition, shape: isolate, nodes: [leader], at: 4900ms, for: 6s }
  # The lagging node campaigns by now, so only one node is a follower.
  - { id: empty, kind: wipe, node: any-follower, at: 4900ms, for: 500ms }
checks: all
expect:
  - { some-of: not cut.leader, state: { role: leader }, never: true, within: 5s, after: cut.start }
  - { succeed: 90%, within: 8s, after: cut.stop }
duration: 22s
