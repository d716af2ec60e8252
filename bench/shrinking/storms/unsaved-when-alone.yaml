seed: "4"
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
workload: [{ "kind": "queue", "client": "./client.mjs", "target": "q", "rate": "10/s", "until": "503568ms" }]
explore: { "baseline": "20s", "writeBack": true, "settle": "88466ms", "tail": ["2500ms", "25s"] }
faults:
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "500ms",
      "at": { "after": "served", "nth": 5, "since": "685ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["redis", "q1", "q2"],
      "syncBy": "20ms",
      "at": { "after": "served", "nth": 5, "since": "685ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["redis", "q1", "q2"],
      "at": { "after": "served", "nth": 5, "since": "685ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "links",
      "links": [["q1", "q2"]],
      "both": false,
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "293ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "1705ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "5455ms",
      "for": "30545ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-84024ms",
      "node": "q1",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "30ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 4, "since": "153ms", "within": "41s" },
      "optional": true,
      "until": "kill-2.stop",
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["redis", "q1", "q2"],
      "syncBy": "80ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 4, "since": "153ms", "within": "41s" },
      "optional": true,
      "until": "kill-2.stop",
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "q2",
      "since": "jitter-2.start",
      "at": { "after": "served", "since": "464ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "1582ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "at": "5332ms",
      "for": "30668ms",
      "optional": true,
    }
  - {
      "id": "kill-2",
      "kind": "kill",
      "node": "caller",
      "since": "kill-1.stop",
      "at": { "after": "unusual", "nth": 3, "within": "3s" },
      "until": { "after": "served", "nth": 25, "since": "1654ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "kill-2.start",
      "until": "kill-2.stop",
      "at": "5404ms",
      "for": "30596ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "150ms",
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 6, "since": "662ms", "within": "41s" },
      "optional": true,
      "until": "partition-2.stop",
    }
  - {
      "id": "disk-slow-3",
      "kind": "disk-slow",
      "nodes": ["redis", "q1", "q2"],
      "syncBy": "20ms",
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 6, "since": "662ms", "within": "41s" },
      "optional": true,
      "until": "partition-2.stop",
    }
  - {
      "id": "kill-3",
      "kind": "kill",
      "node": "q1",
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "161ms", "within": "1s" },
      "for": "163ms",
      "optional": true,
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "split",
      "groups": [["q1"], ["rest"]],
      "since": "kill-3.stop",
      "until": { "after": "served", "nth": 2, "since": "39733ms" },
      "for": "44233ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "750ms",
      "for": "38983ms",
      "optional": true,
    }
  - {
      "id": "skew-2",
      "kind": "skew",
      "offset": "-97605ms",
      "node": "q1",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "optional": true,
    }
  - {
      "id": "kill-4",
      "kind": "kill",
      "node": "q2",
      "since": "partition-2.stop",
      "at": { "after": "served", "nth": 2, "since": "311ms", "within": "41s" },
      "until": { "after": "served", "nth": 2, "since": "2179ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-5",
      "kind": "lull",
      "since": "kill-4.start",
      "until": "kill-4.stop",
      "at": "5929ms",
      "for": "30071ms",
      "optional": true,
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "q1",
      "since": "kill-4.start",
      "at": "1306ms",
      "until": { "after": "served", "nth": 25, "since": "2041ms" },
      "for": "39s",
      "optional": true,
    }
  - {
      "id": "lull-6",
      "kind": "lull",
      "since": "crash-1.start",
      "until": "crash-1.stop",
      "at": "5791ms",
      "for": "30209ms",
      "optional": true,
    }
  - {
      "id": "jitter-4",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "30ms",
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 8, "since": "136ms", "within": "41s" },
      "optional": true,
      "until": "stop-1.stop",
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "split",
      "groups": [["q1"], ["rest"]],
      "since": "jitter-4.start",
      "at": { "after": "served", "since": "217ms", "within": "1s" },
      "for": "4384ms",
      "optional": true,
    }
  - {
      "id": "stop-1",
      "kind": "stop",
      "node": "redis",
      "since": "partition-3.start",
      "at": "214ms",
      "for": "1488ms",
      "optional": true,
    }
  - {
      "id": "jitter-5",
      "kind": "jitter",
      "links": [["redis", "q1"], ["redis", "q2"], ["q1", "redis"], ["q1", "q2"], ["q2", "redis"], ["q2", "q1"]],
      "upTo": "150ms",
      "since": "stop-1.stop",
      "at": { "after": "served", "nth": 9, "since": "196ms", "within": "41s" },
      "optional": true,
      "until": "crash-2.stop",
    }
  - {
      "id": "disk-slow-4",
      "kind": "disk-slow",
      "nodes": ["redis", "q1", "q2"],
      "syncBy": "20ms",
      "since": "stop-1.stop",
      "at": { "after": "served", "nth": 9, "since": "196ms", "within": "41s" },
      "optional": true,
      "until": "crash-2.stop",
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["redis", "q1", "q2"],
      "since": "jitter-5.start",
      "at": { "after": "served", "since": "166ms", "within": "1s" },
      "for": "9ms",
      "optional": true,
    }
