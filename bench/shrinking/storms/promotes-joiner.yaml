seed: "9"
nodes:
  [
    { "name": "master", "run": "./master.mjs", "env": { "SERVERS": "s1,s2,s3" }, "restart": "and-report" },
    {
      "name": "s",
      "count": 3,
      "run": "./server.mjs",
      "env": { "ID": "{id}" },
      "after": "master",
      "restart": "and-report",
    },
  ]
workload:
  [
    {
      "kind": "http",
      "target": "http://s:8000",
      "clients": 3,
      "rate": "3/s",
      "steps": [{ "request": "PUT /kv/{key}", "json": { "value": "{n}" } }, { "request": "GET /kv/{key}" }],
      "until": "418632ms",
    },
  ]
explore: { "baseline": "20s", "writeBack": true, "tail": ["3s", "40s"] }
faults:
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links":
        [
          ["master", "s1"],
          ["master", "s2"],
          ["master", "s3"],
          ["s1", "master"],
          ["s1", "s2"],
          ["s1", "s3"],
          ["s2", "master"],
          ["s2", "s1"],
          ["s2", "s3"],
          ["s3", "master"],
          ["s3", "s1"],
          ["s3", "s2"],
        ],
      "upTo": "30ms",
      "at": { "after": "served", "nth": 5, "since": "673ms", "within": "41s" },
      "optional": true,
      "until": "crash-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["master", "s1", "s2", "s3"],
      "syncBy": "20ms",
      "at": { "after": "served", "nth": 5, "since": "673ms", "within": "41s" },
      "optional": true,
      "until": "crash-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["master", "s1", "s2", "s3"],
      "syncBy": "5ms",
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "461ms", "within": "1s" },
      "for": "3s",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "caller",
      "since": "disk-slow-2.start",
      "at": { "before": "s disk write *", "nth": 2, "since": "100ms", "within": "3s" },
      "for": "40ms",
      "optional": true,
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "kill-1.node",
      "since": "kill-1.stop",
      "at": { "before": "kill-1.node disk", "nth": 4, "within": "1500ms" },
      "for": "203ms",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links":
        [
          ["master", "s1"],
          ["master", "s2"],
          ["master", "s3"],
          ["s1", "master"],
          ["s1", "s2"],
          ["s1", "s3"],
          ["s2", "master"],
          ["s2", "s1"],
          ["s2", "s3"],
          ["s3", "master"],
          ["s3", "s1"],
          ["s3", "s2"],
        ],
      "upTo": "30ms",
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 3, "since": "521ms", "within": "41s" },
      "optional": true,
      "until": "crash-2.stop",
    }
  - {
      "id": "disk-slow-3",
      "kind": "disk-slow",
      "nodes": ["master", "s1", "s2", "s3"],
      "syncBy": "80ms",
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 3, "since": "521ms", "within": "41s" },
      "optional": true,
      "until": "crash-2.stop",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["s2"], ["rest"]],
      "since": "jitter-2.start",
      "at": { "after": "served", "since": "433ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "2592ms" },
      "for": "21s",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "6592ms",
      "for": "11408ms",
      "optional": true,
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "split",
      "groups": [["s3", "s1"], ["rest"]],
      "since": "partition-1.stop",
      "until": { "after": "served", "nth": 25, "since": "2895ms" },
      "for": "21s",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "6895ms",
      "for": "11105ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-53014ms",
      "nodes": ["s3", "s1"],
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "node": "s2",
      "since": "partition-2.stop",
      "until": { "after": "served", "nth": 2, "since": "2008ms" },
      "for": "21s",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "crash-2.start",
      "until": "crash-2.stop",
      "at": "6008ms",
      "for": "11992ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links":
        [
          ["master", "s1"],
          ["master", "s2"],
          ["master", "s3"],
          ["s1", "master"],
          ["s1", "s2"],
          ["s1", "s3"],
          ["s2", "master"],
          ["s2", "s1"],
          ["s2", "s3"],
          ["s3", "master"],
          ["s3", "s1"],
          ["s3", "s2"],
        ],
      "upTo": "30ms",
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 10, "since": "169ms", "within": "41s" },
      "optional": true,
      "until": "partition-3.stop",
    }
  - {
      "id": "disk-slow-4",
      "kind": "disk-slow",
      "nodes": ["master", "s1", "s2", "s3"],
      "syncBy": "80ms",
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 10, "since": "169ms", "within": "41s" },
      "optional": true,
      "until": "partition-3.stop",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["master", "s1", "s2", "s3"],
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 10, "since": "169ms", "within": "41s" },
      "optional": true,
      "until": "partition-3.stop",
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "links",
      "links": [["s1", "master"]],
      "both": false,
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "392ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "20520ms" },
      "for": "25520ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "at": "1s",
      "for": "19520ms",
      "optional": true,
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "s3",
      "since": "partition-3.start",
      "at": "197ms",
      "until": "partition-3.stop",
      "for": "117ms",
      "optional": true,
    }
  - {
      "id": "jitter-4",
      "kind": "jitter",
      "links":
        [
          ["master", "s1"],
          ["master", "s2"],
          ["master", "s3"],
          ["s1", "master"],
          ["s1", "s2"],
          ["s1", "s3"],
          ["s2", "master"],
          ["s2", "s1"],
          ["s2", "s3"],
          ["s3", "master"],
          ["s3", "s1"],
          ["s3", "s2"],
        ],
      "upTo": "150ms",
      "since": "partition-3.stop",
      "at": { "after": "served", "nth": 4, "since": "335ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "disk-slow-5",
      "kind": "disk-slow",
      "nodes": ["master", "s1", "s2", "s3"],
      "syncBy": "20ms",
      "since": "partition-3.stop",
      "at": { "after": "served", "nth": 4, "since": "335ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "kill-2",
      "kind": "kill",
      "node": "caller",
      "since": "jitter-4.start",
      "at": { "after": "s -> s write result", "nth": 1, "since": "102ms", "within": "3s" },
      "until": { "after": "served", "nth": 2, "since": "2803ms" },
      "for": "21s",
      "optional": true,
    }
  - {
      "id": "lull-5",
      "kind": "lull",
      "since": "kill-2.start",
      "until": "kill-2.stop",
      "at": "6803ms",
      "for": "11197ms",
      "optional": true,
    }
  - {
      "id": "partition-4",
      "kind": "partition",
      "shape": "split",
      "groups": [["kill-2.node"], ["rest"]],
      "since": "kill-2.stop",
      "for": "3250ms",
      "optional": true,
    }
  - {
      "id": "jitter-5",
      "kind": "jitter",
      "links":
        [
          ["master", "s1"],
          ["master", "s2"],
          ["master", "s3"],
          ["s1", "master"],
          ["s1", "s2"],
          ["s1", "s3"],
          ["s2", "master"],
          ["s2", "s1"],
          ["s2", "s3"],
          ["s3", "master"],
          ["s3", "s1"],
          ["s3", "s2"],
        ],
      "upTo": "30ms",
      "since": "partition-4.stop",
      "at": { "after": "served", "nth": 9, "since": "280ms", "within": "41s" },
      "optional": true,
      "until": "crash-5.stop",
    }
  - {
      "id": "disk-torn-write-2",
      "kind": "disk-torn-write",
      "nodes": ["master", "s1", "s2", "s3"],
      "since": "partition-4.stop",
      "at": { "after": "served", "nth": 9, "since": "280ms", "within": "41s" },
      "optional": true,
      "until": "crash-5.stop",
    }
  - {
      "id": "crash-4",
      "kind": "crash",
      "node": "s3",
      "since": "jitter-5.start",
      "at": { "after": "served", "since": "489ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "2658ms" },
      "for": "21s",
      "optional": true,
    }
  - {
      "id": "lull-6",
      "kind": "lull",
      "since": "crash-4.start",
      "until": "crash-4.stop",
      "at": "6658ms",
      "for": "11342ms",
      "optional": true,
    }
  - {
      "id": "crash-5",
      "kind": "crash",
      "node": "caller",
      "since": "crash-4.start",
      "at": { "after": "unusual", "nth": 1, "since": "100ms", "within": "21s" },
      "until": { "after": "served", "nth": 2, "since": "2654ms" },
      "for": "21s",
      "optional": true,
    }
  - {
      "id": "lull-7",
      "kind": "lull",
      "since": "crash-5.start",
      "until": "crash-5.stop",
      "at": "6654ms",
      "for": "11346ms",
      "optional": true,
    }
