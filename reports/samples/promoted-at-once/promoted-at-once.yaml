# yaml-language-server: $schema=../../../schema/scenario.json
name: promoted-at-once
about: >-
  The split of split-2-3 in a cluster that is set up wrongly on purpose: the new leader writes as soon as it is elected, and does not wait for
  the old one's lease. Two nodes write, until the network heals; the report says when, why and what it cost.
source: what a failover without a wait does; docs/showcase/gallery.md
nodes:
  - { program: ha-node, count: 5, prefix: n, config: { electionTimeout: 300ms, heartbeat: 50ms, promotion: immediate, durability: async } }
workload:
  - { kind: kv, clients: 3, rate: 50/s, target: any }
network: { latency: { logNormal: { median: 2ms, p99: 12ms } }, loss: 0.1% }
faults:
  - { id: cut, kind: partition, shape: split, groups: [[leader, any-follower], [rest]], at: 10s, for: 30s }
checks: all
expect:
  - { some-of: "cut.group[1]", state: { role: leader }, within: 2s, after: cut.start }
  - { node: cut.leader, state: { coordinator: healthy, role: follower }, within: 6s, after: cut.stop }
duration: 60s
