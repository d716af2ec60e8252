name: dqlite-seed-s9-linearizable
about: "Shrunk from dqlite, seed s9, to 2 faults: jitter, loss. Three members of dqlite's demo. The first founds the cluster, and the others join it one by one."
nodes:
  - { name: n, count: 3, command: [ dqlite-demo, --api=0.0.0.0:8000, "--db={address}:9000", --dir=/simdata, --join=n1:9000 ], first: { command: [ dqlite-demo, --api=0.0.0.0:8000, "--db={address}:9000", --dir=/simdata ] }, config: { folder: ../../examples/systems/dqlite } }
faults:
  - { id: loss-1, kind: loss, links: [ [ n1, n2 ], [ n1, n3 ], [ n2, n3 ] ], both: true, rate: 30%, at: 630ms, for: 15410ms }
  - { id: jitter-1, kind: jitter, links: [ [ n1, n2 ], [ n1, n3 ], [ n2, n3 ] ], both: true, upTo: 828ms, at: 630ms, for: 14990ms }
explore: { writeBack: true }
workload:
  - { kind: register, client: ../../examples/systems/dqlite/client.mjs, until: 23700ms }
found:
  seed: s9
  fingerprint: I12:complete:delivered
  version: 0.14.0
  needs: [ loss-1, jitter-1 ]
