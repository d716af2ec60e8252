seed: "9"
nodes:
  [
    { "name": "shard", "count": 3, "run": "./shard.mjs", "restart": "and-report" },
    {
      "name": "coordinator",
      "run": "./coordinator.mjs",
      "env": { "SHARDS": "shard1,shard2,shard3" },
      "after": "shard",
      "restart": "and-report",
    },
  ]
workload: [{ "kind": "bank", "client": "./client.mjs", "target": "coordinator", "rate": "10/s", "until": "121242ms" }]
explore: { "baseline": "20s", "writeBack": true, "tail": ["2s", "25s"] }
faults:
  - {
      "id": "pause-1",
      "kind": "pause",
      "node": "shard1",
      "at": { "after": "served", "nth": 10, "since": "199ms", "within": "41s" },
      "for": "1110ms",
      "optional": true,
      "since": "served",
    }
  - { "id": "pause-2", "kind": "pause", "node": "shard1", "since": "pause-1.stop", "for": "1205ms", "optional": true }
  - { "id": "pause-3", "kind": "pause", "node": "shard2", "since": "pause-2.stop", "for": "1205ms", "optional": true }
  - { "id": "pause-4", "kind": "pause", "node": "shard3", "since": "pause-3.stop", "for": "954ms", "optional": true }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "shard1",
      "since": "pause-4.stop",
      "at": { "after": "served", "nth": 5, "within": "13s" },
      "for": "5400ms",
      "optional": true,
    }
  - {
      "id": "kill-2",
      "kind": "kill",
      "node": "kill-1.peers",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "for": "7ms",
      "optional": true,
    }
  - { "id": "kill-3", "kind": "kill", "node": "kill-1.peers", "since": "kill-1.stop", "for": "79ms", "optional": true }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["kill-1.peer"], ["rest"]],
      "since": "kill-3.stop",
      "until": { "after": "served", "nth": 12, "since": "1031ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "4531ms",
      "for": "7469ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-21299ms",
      "node": "partition-1.node",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
