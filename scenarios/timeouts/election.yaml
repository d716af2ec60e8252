# yaml-language-server: $schema=../../schema/scenario.json
name: election
about: The link of the leader flaps three times, with drops of up to 300 ms. Then the leader crashes, which alone needs a failover.
nodes:
  - { program: ha-node, count: 3, config: { electionTimeout: 600ms } }
faults:
  - &flap {
      kind: flap,
      shape: { shape: isolate, nodes: [leader] },
      down: { min: 20ms, max: 300ms },
      up: 200ms,
      at: 2.5s,
      for: 1s,
    }
  - { <<: *flap, at: 4.5s }
  - { <<: *flap, at: 6.5s }
  - { kind: crash, node: leader, at: 9s }
duration: 14s
matrix:
  nodes[0].config.electionTimeout: [200ms, 300ms, 400ms, 600ms, 1s]
