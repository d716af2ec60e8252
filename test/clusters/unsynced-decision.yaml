name: unsynced-decision
nodes:
  - { name: coordinator, run: ./unsynced-decision.js }
  - { name: shard, count: 2, run: ./unsynced-decision.js }
workload: [{ kind: bank, client: ./clients/bank.js, target: coordinator, rate: 30/s }]
