seed: "4"
nodes:
  [
    {
      "name": "n",
      "count": 3,
      "run": "./server.mjs",
      "env": { "ID": "{id}", "PEERS": "{peers}" },
      "restart": "and-report",
    },
  ]
workload:
  [
    {
      "kind": "http",
      "target": "http://n:8000",
      "clients": 6,
      "rate": "20/s",
      "keys": 3,
      "steps":
        [
          { "request": "PUT /kv/{key}", "json": { "value": "{n}" }, "as": { "write": "{key}", "value": "json.value" } },
          { "request": "GET /kv/{key}", "as": { "read": "{key}", "value": "json.value" } },
        ],
      "until": "344891ms",
    },
  ]
explore: { "baseline": "20s", "writeBack": true, "tail": ["1500ms", "40s"] }
faults:
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "250ms",
      "at": { "after": "served", "nth": 5, "since": "899ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["n1", "n2", "n3"],
      "syncBy": "10ms",
      "at": { "after": "served", "nth": 5, "since": "899ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["n1", "n2", "n3"],
      "at": { "after": "served", "nth": 5, "since": "899ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "links",
      "links": [["n1", "n3"]],
      "both": false,
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "293ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "568ms" },
      "for": "11400ms",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "3818ms",
      "for": "4582ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-19606ms",
      "node": "n1",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "15ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 4, "since": "153ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["n1", "n2", "n3"],
      "syncBy": "40ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 4, "since": "153ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "n2",
      "since": "jitter-2.start",
      "at": { "after": "served", "since": "464ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "7733ms" },
      "for": "11400ms",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "crash-1.start",
      "until": "crash-1.stop",
      "at": "250ms",
      "for": "7483ms",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "caller",
      "since": "crash-1.stop",
      "at": { "after": "unusual", "nth": 2, "within": "1s" },
      "for": "59ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "75ms",
      "since": "kill-1.stop",
      "at": { "after": "served", "nth": 6, "since": "662ms", "within": "41s" },
      "optional": true,
      "until": "partition-2.stop",
    }
  - {
      "id": "disk-slow-3",
      "kind": "disk-slow",
      "nodes": ["n1", "n2", "n3"],
      "syncBy": "10ms",
      "since": "kill-1.stop",
      "at": { "after": "served", "nth": 6, "since": "662ms", "within": "41s" },
      "optional": true,
      "until": "partition-2.stop",
    }
  - {
      "id": "kill-2",
      "kind": "kill",
      "node": "n3",
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "161ms", "within": "1s" },
      "for": "194ms",
      "optional": true,
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "split",
      "groups": [["n3"], ["rest"]],
      "since": "kill-2.stop",
      "until": { "after": "served", "nth": 2, "since": "8005ms" },
      "for": "11505ms",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "250ms",
      "for": "7755ms",
      "optional": true,
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "split",
      "groups": [["n1"], ["rest"]],
      "since": "partition-2.stop",
      "at": { "after": "served", "nth": 2, "since": "311ms", "within": "41s" },
      "until": { "after": "served", "nth": 2, "since": "517ms" },
      "for": "11400ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "at": "3767ms",
      "for": "4633ms",
      "optional": true,
    }
  - {
      "id": "skew-2",
      "kind": "skew",
      "offset": "-23860ms",
      "node": "n1",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "node": "n2",
      "since": "partition-3.start",
      "at": "988ms",
      "until": { "after": "served", "nth": 12, "since": "517ms" },
      "for": "11400ms",
      "optional": true,
    }
  - {
      "id": "lull-5",
      "kind": "lull",
      "since": "crash-2.start",
      "until": "crash-2.stop",
      "at": "3767ms",
      "for": "4633ms",
      "optional": true,
    }
  - {
      "id": "jitter-4",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "15ms",
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 8, "since": "136ms", "within": "41s" },
      "optional": true,
      "until": "stop-1.stop",
    }
  - {
      "id": "partition-4",
      "kind": "partition",
      "shape": "split",
      "groups": [["n2"], ["rest"]],
      "since": "jitter-4.start",
      "at": { "after": "served", "since": "217ms", "within": "1s" },
      "for": "1462ms",
      "optional": true,
    }
  - {
      "id": "stop-1",
      "kind": "stop",
      "node": "n1",
      "since": "partition-4.start",
      "at": "72ms",
      "for": "399ms",
      "optional": true,
    }
  - {
      "id": "jitter-5",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "75ms",
      "since": "stop-1.stop",
      "at": { "after": "served", "nth": 9, "since": "196ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "disk-slow-4",
      "kind": "disk-slow",
      "nodes": ["n1", "n2", "n3"],
      "syncBy": "10ms",
      "since": "stop-1.stop",
      "at": { "after": "served", "nth": 9, "since": "196ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "nodes": ["n1", "n2", "n3"],
      "since": "jitter-5.start",
      "at": { "after": "served", "since": "166ms", "within": "1s" },
      "for": "3ms",
      "optional": true,
    }
