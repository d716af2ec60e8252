seed: "14"
nodes:
  [
    {
      "name": "r",
      "count": 5,
      "run": "./replica.mjs",
      "env": { "ID": "{id}", "PEERS": "{peers}" },
      "restart": "and-report",
    },
  ]
workload: [{ "kind": "register", "client": "./client.mjs", "rate": "10/s", "until": "415326ms" }]
explore: { "baseline": "20s", "writeBack": true, "tail": ["2s", "25s"] }
faults:
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["r1", "r2", "r3", "r4", "r5"],
      "syncBy": "20ms",
      "at": { "after": "served", "nth": 3, "since": "851ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
      "since": "served",
    }
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["r1", "r2", "r3", "r4", "r5"],
      "at": { "after": "served", "nth": 3, "since": "851ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
      "since": "served",
    }
  - {
      "id": "loss-1",
      "kind": "loss",
      "links":
        [
          ["r1", "r2"],
          ["r1", "r3"],
          ["r1", "r4"],
          ["r1", "r5"],
          ["r2", "r1"],
          ["r2", "r3"],
          ["r2", "r4"],
          ["r2", "r5"],
          ["r3", "r1"],
          ["r3", "r2"],
          ["r3", "r4"],
          ["r3", "r5"],
          ["r4", "r1"],
          ["r4", "r2"],
          ["r4", "r3"],
          ["r4", "r5"],
          ["r5", "r1"],
          ["r5", "r2"],
          ["r5", "r3"],
          ["r5", "r4"],
        ],
      "rate": "10%",
      "at": { "after": "served", "nth": 3, "since": "851ms", "within": "41s" },
      "optional": true,
      "until": "kill-1.stop",
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["r2", "r1"], ["rest"]],
      "since": "disk-slow-1.start",
      "at": { "after": "served", "since": "180ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "1001ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "4501ms",
      "for": "7499ms",
      "optional": true,
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "nodes": ["r5", "r3", "r4"],
      "since": "partition-1.stop",
      "at": { "before": "unusual", "nth": 3, "within": "2s" },
      "until": { "after": "served", "nth": 25, "since": "1248ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "kill-1.start",
      "until": "kill-1.stop",
      "at": "4748ms",
      "for": "7252ms",
      "optional": true,
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["r1", "r2", "r3", "r4", "r5"],
      "syncBy": "80ms",
      "since": "kill-1.stop",
      "at": { "after": "served", "nth": 8, "since": "216ms", "within": "41s" },
      "optional": true,
      "until": "kill-2.stop",
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "r3",
      "since": "disk-slow-2.start",
      "at": { "after": "served", "since": "452ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "12833ms" },
      "for": "16833ms",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "crash-1.start",
      "until": "crash-1.stop",
      "at": "500ms",
      "for": "12333ms",
      "optional": true,
    }
  - {
      "id": "kill-2",
      "kind": "kill",
      "node": "r4",
      "since": "crash-1.stop",
      "until": { "after": "served", "nth": 25, "since": "13957ms" },
      "for": "17957ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "kill-2.start",
      "until": "kill-2.stop",
      "at": "500ms",
      "for": "13457ms",
      "optional": true,
    }
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links":
        [
          ["r1", "r2"],
          ["r1", "r3"],
          ["r1", "r4"],
          ["r1", "r5"],
          ["r2", "r1"],
          ["r2", "r3"],
          ["r2", "r4"],
          ["r2", "r5"],
          ["r3", "r1"],
          ["r3", "r2"],
          ["r3", "r4"],
          ["r3", "r5"],
          ["r4", "r1"],
          ["r4", "r2"],
          ["r4", "r3"],
          ["r4", "r5"],
          ["r5", "r1"],
          ["r5", "r2"],
          ["r5", "r3"],
          ["r5", "r4"],
        ],
      "upTo": "150ms",
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 2, "since": "661ms", "within": "41s" },
      "optional": true,
      "until": "partition-3.stop",
    }
  - {
      "id": "disk-slow-3",
      "kind": "disk-slow",
      "nodes": ["r1", "r2", "r3", "r4", "r5"],
      "syncBy": "80ms",
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 2, "since": "661ms", "within": "41s" },
      "optional": true,
      "until": "partition-3.stop",
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "split",
      "groups": [["r4"], ["rest"]],
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "329ms", "within": "1s" },
      "until": { "after": "served", "nth": 12, "since": "1014ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-5",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "4514ms",
      "for": "7486ms",
      "optional": true,
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "split",
      "groups": [["r3"], ["rest"]],
      "since": "partition-2.start",
      "at": "1412ms",
      "until": { "after": "served", "nth": 12, "since": "1363ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-6",
      "kind": "lull",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "at": "4863ms",
      "for": "7137ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-30662ms",
      "node": "r3",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "optional": true,
    }
  - {
      "id": "partition-4",
      "kind": "partition",
      "shape": "split",
      "groups": [["r2", "r3"], ["rest"]],
      "since": "partition-3.stop",
      "at": { "after": "served", "nth": 9, "since": "653ms", "within": "41s" },
      "until": { "after": "served", "nth": 12, "since": "11062ms" },
      "for": "15062ms",
      "optional": true,
    }
  - {
      "id": "lull-7",
      "kind": "lull",
      "since": "partition-4.start",
      "until": "partition-4.stop",
      "at": "500ms",
      "for": "10562ms",
      "optional": true,
    }
  - {
      "id": "skew-2",
      "kind": "skew",
      "offset": "-33323ms",
      "nodes": ["r2", "r3"],
      "since": "partition-4.start",
      "until": "partition-4.stop",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["r4", "r5"],
      "since": "partition-4.stop",
      "until": { "after": "served", "nth": 12, "since": "12295ms" },
      "for": "16295ms",
      "optional": true,
    }
  - {
      "id": "lull-8",
      "kind": "lull",
      "since": "crash-2.start",
      "until": "crash-2.stop",
      "at": "500ms",
      "for": "11795ms",
      "optional": true,
    }
  - {
      "id": "partition-5",
      "kind": "partition",
      "shape": "split",
      "groups": [["r2", "r3"], ["rest"]],
      "since": "crash-2.stop",
      "until": { "after": "served", "nth": 2, "since": "12931ms" },
      "for": "16931ms",
      "optional": true,
    }
  - {
      "id": "lull-9",
      "kind": "lull",
      "since": "partition-5.start",
      "until": "partition-5.stop",
      "at": "500ms",
      "for": "12431ms",
      "optional": true,
    }
  - {
      "id": "partition-6",
      "kind": "partition",
      "shape": "split",
      "groups": [["r4", "r5"], ["rest"]],
      "since": "partition-5.stop",
      "until": { "after": "served", "nth": 25, "since": "1182ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-10",
      "kind": "lull",
      "since": "partition-6.start",
      "until": "partition-6.stop",
      "at": "4682ms",
      "for": "7318ms",
      "optional": true,
    }
  - {
      "id": "skew-3",
      "kind": "skew",
      "offset": "-39350ms",
      "nodes": ["r4", "r5"],
      "since": "partition-6.start",
      "until": "partition-6.stop",
      "optional": true,
    }
  - {
      "id": "partition-7",
      "kind": "partition",
      "shape": "split",
      "groups": [["r2", "r4"], ["rest"]],
      "since": "partition-6.stop",
      "at": { "after": "served", "nth": 10, "since": "464ms", "within": "41s" },
      "until": { "after": "served", "nth": 25, "since": "1302ms" },
      "for": "15s",
      "optional": true,
    }
  - {
      "id": "lull-11",
      "kind": "lull",
      "since": "partition-7.start",
      "until": "partition-7.stop",
      "at": "4802ms",
      "for": "7198ms",
      "optional": true,
    }
  - {
      "id": "skew-4",
      "kind": "skew",
      "offset": "-24086ms",
      "nodes": ["r2", "r4"],
      "since": "partition-7.start",
      "until": "partition-7.stop",
      "optional": true,
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "nodes": ["r1", "r5", "r3"],
      "since": "partition-7.start",
      "at": "76ms",
      "until": "partition-7.stop",
      "for": "43ms",
      "optional": true,
    }
