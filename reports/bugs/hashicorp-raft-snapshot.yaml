name: hashicorp-raft-seed-13-majority-serves
about: "Shrunk from hashicorp-raft, seed 13, to 4 faults: partition, write-burst. A store on hashicorp/raft, the library of Consul and Vault, which takes a snapshot after 20 entries."
nodes:
  - { name: n, count: 3, command: [ raft-store, "{name}", "n1,n2,n3" ], config: { folder: ../../examples/systems/hashicorp-raft } }
network: { latency: 15ms }
checks:
  - { majority-serves: { bound: 32s } }
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [ [ n2 ], [ n1, n3 ] ], at: 2487ms, for: 14020ms }
  - { id: write-burst-1, kind: write-burst, node: n2, quiet: 27820ms, at: 2487ms }
  - { id: time-to-rejoin, kind: partition, shape: split, groups: [ [ c1, c2, c3, c4, c5, c6 ], [ n1, n2, n3 ] ], at: 17164ms, for: 25s }
  - { id: partition-2, kind: partition, shape: split, groups: [ [ n1 ], [ n2, n3 ] ], at: 42164ms, for: 38s }
explore: { settle: 76s, writeBack: true }
workload:
  - { kind: register, client: ../../examples/systems/hashicorp-raft/client.mjs, until: 81s, keys: 8 }
found:
  seed: renewed-4
  fingerprint: majority-serves:complete:delivered
  version: 0.14.0
  needs: [ partition-1, write-burst-1, time-to-rejoin, partition-2 ]
