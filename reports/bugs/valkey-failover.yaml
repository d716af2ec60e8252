name: valkey-cluster-seed-1-set-complete
about: "Shrunk from valkey-cluster, seed 1, to 1 fault: partition. Three primaries of Valkey Cluster, each with a replica. Its own tool forms the cluster when all servers listen."
nodes:
  - {
      name: v,
      count: 6,
      command: [ valkey-server, /simdata/valkey.conf ],
      files:
        {
          valkey.conf:
            {
              text: "cluster-enabled yes

                cluster-node-timeout 2000

                protected-mode no

                appendonly yes

                appendfsync always\n"
            }
        },
      setup: [ [ valkey-cli, --cluster, create, { eachMember: "{address}:6379", split: true }, --cluster-replicas, 1, --cluster-yes ] ],
      config: { folder: ../../examples/systems/valkey-cluster }
    }
faults:
  - { id: partition-1, kind: partition, shape: split, groups: [ [ v3, v5 ], [ v1, v6, v2, v4 ] ], at: 2986ms, for: 4310ms }
explore: { writeBack: true }
workload:
  - { kind: set, client: ../../examples/systems/valkey-cluster/client.mjs, until: 9600ms }
found:
  seed: "1"
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
  needs: [ partition-1 ]
