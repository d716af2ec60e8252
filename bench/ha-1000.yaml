name: ha-1000
about: A thousand nodes start and elect a leader, under every checker.
nodes:
  - { program: ha-node, count: 1000 }
checks: all
expect:
  - { some-of: all, state: { role: leader }, by: 500ms }
duration: 500ms
