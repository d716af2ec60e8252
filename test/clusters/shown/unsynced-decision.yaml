name: unsynced-decision-shown
nodes:
  - { name: coordinator, run: ../unsynced-decision.js }
  - { name: shard, count: 2, run: ../unsynced-decision.js }
workload: [{ kind: bank, client: ../clients/bank.js, target: coordinator, rate: 30/s, until: 3s }]
faults:
  - { kind: crash, node: coordinator, at: { before: coordinator -> shard2 write, nth: 61 }, for: 500ms }
