name: bank
nodes:
  - { name: shard, count: 3, run: ./shard.mjs }
  - { name: coordinator, run: ./coordinator.mjs, env: { SHARDS: "shard1,shard2,shard3" }, after: shard }
workload: [{ kind: bank, client: ./client.mjs, target: coordinator, rate: 10/s }]
incidents: all
