seed: "1"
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
      "until": "305962ms",
    },
  ]
explore: { "baseline": "20s", "writeBack": true, "tail": ["1500ms", "40s"] }
faults:
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["n1", "n2", "n3"],
      "syncBy": "40ms",
      "at": { "after": "served", "nth": 9, "since": "397ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["n1", "n2", "n3"],
      "at": { "after": "served", "nth": 9, "since": "397ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["n1"], ["rest"]],
      "since": "disk-slow-1.start",
      "at": { "after": "served", "since": "178ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "9587ms" },
      "for": "13087ms",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "250ms",
      "for": "9337ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-21127ms",
      "node": "n1",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "250ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["n1", "n2", "n3"],
      "syncBy": "40ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "disk-torn-write-2",
      "kind": "disk-torn-write",
      "nodes": ["n1", "n2", "n3"],
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "links",
      "links": [["n2", "n1"]],
      "both": true,
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "111ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "8221ms" },
      "for": "11721ms",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "250ms",
      "for": "7971ms",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "n3",
      "since": "partition-2.stop",
      "until": { "after": "served", "nth": 5, "since": "7995ms" },
      "for": "11495ms",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "at": "250ms",
      "for": "7745ms",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "15ms",
      "since": "kill-1.stop",
      "at": { "after": "served", "nth": 10, "since": "150ms", "within": "41s" },
      "optional": true,
      "until": "crash-1.stop",
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "callee",
      "since": "jitter-2.start",
      "at": { "answered": "c -> n PUT /kv/*", "nth": 1, "since": "328ms", "within": "3s" },
      "until": { "after": "served", "nth": 2, "since": "677ms" },
      "for": "11400ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "crash-1.start",
      "until": "crash-1.stop",
      "at": "3927ms",
      "for": "4473ms",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["n1", "n2", "n3"],
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 4, "since": "101ms", "within": "41s" },
      "for": "6ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "15ms",
      "since": "crash-2.stop",
      "at": { "after": "served", "nth": 6, "since": "187ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "disk-torn-write-3",
      "kind": "disk-torn-write",
      "nodes": ["n1", "n2", "n3"],
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "290ms", "within": "1s" },
      "for": "1500ms",
      "optional": true,
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "caller",
      "since": "disk-torn-write-3.start",
      "at": { "after": "n disk sync data/log.new", "nth": 3, "since": "100ms", "within": "3s" },
      "for": "57ms",
      "optional": true,
    }
