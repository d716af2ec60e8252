# yaml-language-server: $schema=../../schema/scenario.json
name: lease-store-forgets
about: >-
  The holder of a lease and its Redis lose power together, and Redis comes back without its data. The next candidates have never seen an
  epoch, and yet their lease has a larger one.
nodes:
  - { program: ha-node, count: 3, config: { durability: async, election: lease, leaseStore: redis1, leaseTtl: 2s } }
  - { program: redis, prefix: redis }
faults:
  - { id: away, kind: crash, nodes: [n2, n3], at: 0s, for: 4s }
  - { id: holder, kind: crash, node: n1, at: 3s, for: 6s }
  - { id: store, kind: crash, node: redis1, at: 3s, for: 100ms }
checks: all
duration: 20s
