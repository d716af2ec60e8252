seed: "1"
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
workload: [{ "kind": "bank", "client": "./client.mjs", "target": "coordinator", "rate": "10/s", "until": "305328ms" }]
explore: { "baseline": "20s", "writeBack": true, "tail": ["2s", "25s"] }
faults:
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["shard1", "shard2", "shard3", "coordinator"],
      "syncBy": "80ms",
      "at": { "after": "served", "nth": 9, "since": "202ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["shard1", "shard2", "shard3", "coordinator"],
      "at": { "after": "served", "nth": 9, "since": "202ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["shard1"], ["rest"]],
      "since": "disk-slow-1.start",
      "at": { "after": "served", "since": "178ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "13696ms" },
      "for": "17696ms",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "500ms",
      "for": "13196ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-30182ms",
      "node": "shard1",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links":
        [
          ["shard1", "shard2"],
          ["shard1", "shard3"],
          ["shard1", "coordinator"],
          ["shard2", "shard1"],
          ["shard2", "shard3"],
          ["shard2", "coordinator"],
          ["shard3", "shard1"],
          ["shard3", "shard2"],
          ["shard3", "coordinator"],
          ["coordinator", "shard1"],
          ["coordinator", "shard2"],
          ["coordinator", "shard3"],
        ],
      "upTo": "500ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["shard1", "shard2", "shard3", "coordinator"],
      "syncBy": "80ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "disk-torn-write-2",
      "kind": "disk-torn-write",
      "nodes": ["shard1", "shard2", "shard3", "coordinator"],
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "links",
      "links": [["shard2", "shard1"]],
      "both": true,
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "111ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "11744ms" },
      "for": "15744ms",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "500ms",
      "for": "11244ms",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "shard3",
      "since": "partition-2.stop",
      "until": { "after": "served", "nth": 5, "since": "11422ms" },
      "for": "15422ms",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "at": "500ms",
      "for": "10922ms",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links":
        [
          ["shard1", "shard2"],
          ["shard1", "shard3"],
          ["shard1", "coordinator"],
          ["shard2", "shard1"],
          ["shard2", "shard3"],
          ["shard2", "coordinator"],
          ["shard3", "shard1"],
          ["shard3", "shard2"],
          ["shard3", "coordinator"],
          ["coordinator", "shard1"],
          ["coordinator", "shard2"],
          ["coordinator", "shard3"],
        ],
      "upTo": "30ms",
      "since": "kill-1.stop",
      "at": { "after": "served", "nth": 10, "since": "150ms", "within": "41s" },
      "optional": true,
      "until": "crash-1.stop",
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "shard3",
      "since": "jitter-2.start",
      "at": { "after": "served", "since": "328ms", "within": "1s" },
      "for": "72ms",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["shard1", "shard2", "shard3", "coordinator"],
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 4, "since": "101ms", "within": "41s" },
      "for": "10ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links":
        [
          ["shard1", "shard2"],
          ["shard1", "shard3"],
          ["shard1", "coordinator"],
          ["shard2", "shard1"],
          ["shard2", "shard3"],
          ["shard2", "coordinator"],
          ["shard3", "shard1"],
          ["shard3", "shard2"],
          ["shard3", "coordinator"],
          ["coordinator", "shard1"],
          ["coordinator", "shard2"],
          ["coordinator", "shard3"],
        ],
      "upTo": "30ms",
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 6, "since": "187ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "disk-torn-write-3",
      "kind": "disk-torn-write",
      "nodes": ["shard1", "shard2", "shard3", "coordinator"],
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "290ms", "within": "1s" },
      "for": "2s",
      "optional": true,
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "caller",
      "since": "disk-torn-write-3.start",
      "at": { "after": "coordinator disk sync coordinator.log", "nth": 3, "since": "100ms", "within": "3s" },
      "for": "106ms",
      "optional": true,
    }
