seed: "1"
workload: [{ "kind": "log", "client": "./client.mjs", "rate": "4/s", "clients": 3, "until": "351039ms" }]
explore: { "baseline": "20s", "writeBack": true, "settle": "47392ms", "tail": ["3s", "25s"] }
faults:
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "syncBy": "80ms",
      "at": { "after": "served", "nth": 9, "since": "183ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "at": { "after": "served", "nth": 9, "since": "183ms", "within": "41s" },
      "optional": true,
      "until": "partition-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "bridge",
      "groups": [["broker-1"], ["rest"]],
      "bridge": ["controller"],
      "since": "disk-slow-1.start",
      "at": { "after": "served", "since": "178ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "13696ms" },
      "for": "23696ms",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "1s",
      "for": "12696ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-30182ms",
      "node": "broker-1",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links":
        [
          ["controller", "broker-1"],
          ["controller", "broker-2"],
          ["controller", "broker-3"],
          ["broker-1", "controller"],
          ["broker-1", "broker-2"],
          ["broker-1", "broker-3"],
          ["broker-2", "controller"],
          ["broker-2", "broker-1"],
          ["broker-2", "broker-3"],
          ["broker-3", "controller"],
          ["broker-3", "broker-1"],
          ["broker-3", "broker-2"],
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
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "syncBy": "80ms",
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "disk-torn-write-2",
      "kind": "disk-torn-write",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "partition-1.stop",
      "at": { "after": "served", "nth": 3, "since": "541ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "links",
      "links": [["broker-2", "broker-1"]],
      "both": true,
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "111ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "11744ms" },
      "for": "21744ms",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "1s",
      "for": "10744ms",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "broker-3",
      "since": "partition-2.stop",
      "until": { "after": "served", "nth": 5, "since": "11422ms" },
      "for": "21422ms",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "at": "1s",
      "for": "10422ms",
      "optional": true,
    }
  - {
      "id": "jitter-2",
      "kind": "jitter",
      "links":
        [
          ["controller", "broker-1"],
          ["controller", "broker-2"],
          ["controller", "broker-3"],
          ["broker-1", "controller"],
          ["broker-1", "broker-2"],
          ["broker-1", "broker-3"],
          ["broker-2", "controller"],
          ["broker-2", "broker-1"],
          ["broker-2", "broker-3"],
          ["broker-3", "controller"],
          ["broker-3", "broker-1"],
          ["broker-3", "broker-2"],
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
      "node": "callee",
      "since": "jitter-2.start",
      "at": { "answered": "c -> broker-2 GET /", "nth": 1, "since": "328ms", "within": "3s" },
      "until": { "after": "served", "nth": 2, "since": "9474ms" },
      "for": "19474ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "crash-1.start",
      "until": "crash-1.stop",
      "at": "1s",
      "for": "8474ms",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 4, "since": "101ms", "within": "41s" },
      "for": "67ms",
      "optional": true,
    }
  - {
      "id": "jitter-3",
      "kind": "jitter",
      "links":
        [
          ["controller", "broker-1"],
          ["controller", "broker-2"],
          ["controller", "broker-3"],
          ["broker-1", "controller"],
          ["broker-1", "broker-2"],
          ["broker-1", "broker-3"],
          ["broker-2", "controller"],
          ["broker-2", "broker-1"],
          ["broker-2", "broker-3"],
          ["broker-3", "controller"],
          ["broker-3", "broker-1"],
          ["broker-3", "broker-2"],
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
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "290ms", "within": "1s" },
      "for": "8s",
      "optional": true,
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "caller",
      "since": "disk-torn-write-3.start",
      "at": { "after": "broker-3 disk write @/var/lib/minilog/*/*", "nth": 3, "since": "100ms", "within": "3s" },
      "for": "743ms",
      "optional": true,
    }
