# yaml-language-server: $schema=../../schema/scenario.json
name: late-founder
about: One of three new nodes is down at the first start. The other two cannot know that it has no data, so they wait for it.
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 300ms, heartbeat: 50ms } }
workload:
  - { clients: 2, kind: kv, rate: 5/s, target: any }
faults:
  - { id: late, kind: crash, node: n3, at: 0s, for: 6s }
checks: all
expect:
  - { some-of: all, state: { role: leader }, never: true, within: 6s, after: late.start }
  - { some-of: all, state: { role: leader }, within: 2s, after: late.stop }
duration: 12s
