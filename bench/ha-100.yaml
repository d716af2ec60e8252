name: ha-100
about: A hundred nodes start and elect a leader, under every checker.
nodes:
  - { program: ha-node, count: 100 }
checks: all
duration: 2s
