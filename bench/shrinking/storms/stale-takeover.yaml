seed: "1"
nodes:
  [
    { "name": "redis", "program": "redis", "config": { "appendonly": "yes", "appendfsync": "always" } },
    {
      "name": "q",
      "count": 2,
      "run": "./broker.mjs",
      "env": { "ID": "{id}", "PEER": "{peers}" },
      "after": "redis",
      "restart": "and-report",
    },
  ]
workload: [{ "kind": "queue", "client": "./client.mjs", "target": "q", "rate": "10/s", "until": "460516ms" }]
explore: { "baseline": "20s", "writeBack": true, "settle": "89318ms", "tail": ["2500ms", "25s"] }
faults:
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["redis", "q1", "q2"],
      "syncBy": "80ms",
      "at": { "after": "served", "nth": 9, "since": "183ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["redis", "q1", "q2"],
      "at": { "after": "served", "nth": 9, "since": "183ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["q1"], ["rest"]],
      "since": "disk-slow-1.start",
      "at": { "after": "served", "since": "178ms", "within": "1s" },
      "until": { "after": "served", "nth": 25, "since": "1644ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "5394ms",
      "for": "30606ms",
      "optional": true,
    }
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "500ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["redis", "q1", "q2"],
      "syncBy": "80ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "disk-torn-write-2",
      "kind": "disk-torn-write",
      "nodes": ["redis", "q1", "q2"],
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "links",
      "links": [["q2", "q1"]],
      "both": true,
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "111ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "2050ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "5800ms",
      "for": "30200ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-77814ms",
      "node": "q2",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "q1",
      "since": "partition-2.stop",
      "until": { "after": "served", "nth": 5, "since": "34266ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "at": "750ms",
      "for": "33516ms",
      "optional": true,
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "split",
      "groups": [["q2"], ["rest"]],
      "since": "kill-1.stop",
      "until": { "after": "served", "nth": 25, "since": "37194ms" },
      "for": "41694ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "at": "750ms",
      "for": "36444ms",
      "optional": true,
    }
  - {
      "id": "skew-2",
      "kind": "skew",
      "offset": "-94150ms",
      "node": "q2",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "optional": true,
    }
  - {
      "id": "partition-4",
      "kind": "partition",
      "shape": "split",
      "groups": [["q1"], ["rest"]],
      "since": "partition-3.stop",
      "until": { "after": "served", "nth": 2, "since": "40159ms" },
      "for": "44659ms",
      "optional": true,
    }
  - {
      "id": "lull-5",
      "kind": "lull",
      "since": "partition-4.start",
      "until": "partition-4.stop",
      "at": "750ms",
      "for": "39409ms",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "30ms",
      "since": "partition-4.stop",
      "at": { "after": "served", "nth": 10, "since": "150ms", "within": "41s" },
      "optional": true,
      "until": "crash-1.stop",
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "q1",
      "since": "jitter-2.start",
      "at": { "after": "served", "since": "328ms", "within": "1s" },
      "for": "104ms",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["redis", "q1", "q2"],
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 4, "since": "101ms", "within": "41s" },
      "for": "16ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "30ms",
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 6, "since": "187ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "disk-torn-write-3",
      "kind": "disk-torn-write",
      "nodes": ["redis", "q1", "q2"],
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "290ms", "within": "1s" },
      "for": "2500ms",
      "optional": true,
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "caller",
      "since": "disk-torn-write-3.start",
      "at": { "after": "redis disk sync appendonly.aof", "nth": 3, "since": "100ms", "within": "3s" },
      "for": "163ms",
      "optional": true,
    }
