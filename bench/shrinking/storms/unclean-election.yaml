seed: "12"
workload: [{ "kind": "log", "client": "./client.mjs", "rate": "4/s", "clients": 3, "until": "436913ms" }]
explore: { "baseline": "20s", "writeBack": true, "settle": "46314ms", "tail": ["3s", "25s"] }
faults:
  - {
      "id": "disk-torn-write-1",
      "kind": "disk-torn-write",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "at": { "after": "served", "nth": 3, "since": "361ms", "within": "41s" },
      "for": "8s",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "kill-1",
      "kind": "kill",
      "node": "caller",
      "since": "disk-torn-write-1.start",
      "at": { "before": "broker-2 disk sync @/var/lib/minilog/*", "nth": 3, "since": "100ms", "within": "3s" },
      "for": "643ms",
      "optional": true,
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "kill-1.node",
      "since": "kill-1.stop",
      "at": { "after": "kill-1.node disk", "nth": 2, "within": "1500ms" },
      "for": "461ms",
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
      "upTo": "30ms",
      "since": "crash-1.stop",
      "at": { "after": "served", "nth": 7, "since": "100ms", "within": "41s" },
      "optional": true,
      "until": "kill-2.stop",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "deaf",
      "node": "broker-3",
      "since": "jitter-1.start",
      "at": { "after": "served", "since": "133ms", "within": "1s" },
      "until": { "after": "served", "nth": 2, "since": "13157ms" },
      "for": "23157ms",
      "optional": true,
    }
  - {
      "id": "lull-1",
      "kind": "lull",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "at": "1s",
      "for": "12157ms",
      "optional": true,
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-27442ms",
      "node": "broker-3",
      "since": "partition-1.start",
      "until": "partition-1.stop",
      "optional": true,
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "bridge",
      "groups": [["broker-1", "broker-2"], ["rest"]],
      "bridge": ["controller"],
      "since": "partition-1.stop",
      "until": { "after": "served", "nth": 2, "since": "8176ms" },
      "for": "18176ms",
      "optional": true,
    }
  - {
      "id": "lull-2",
      "kind": "lull",
      "since": "partition-2.start",
      "until": "partition-2.stop",
      "at": "1s",
      "for": "7176ms",
      "optional": true,
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "bridge",
      "groups": [["broker-3"], ["rest"]],
      "bridge": ["controller"],
      "since": "partition-2.stop",
      "until": { "after": "served", "nth": 12, "since": "12822ms" },
      "for": "22822ms",
      "optional": true,
    }
  - {
      "id": "lull-3",
      "kind": "lull",
      "since": "partition-3.start",
      "until": "partition-3.stop",
      "at": "1s",
      "for": "11822ms",
      "optional": true,
    }
  - {
      "id": "kill-2",
      "kind": "kill",
      "nodes": ["broker-2", "broker-1"],
      "since": "partition-3.stop",
      "until": { "after": "served", "nth": 2, "since": "12506ms" },
      "for": "22506ms",
      "optional": true,
    }
  - {
      "id": "lull-4",
      "kind": "lull",
      "since": "kill-2.start",
      "until": "kill-2.stop",
      "at": "1s",
      "for": "11506ms",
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
      "upTo": "150ms",
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 8, "since": "176ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "disk-slow-1",
      "kind": "disk-slow",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "syncBy": "20ms",
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 8, "since": "176ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "disk-torn-write-2",
      "kind": "disk-torn-write",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "kill-2.stop",
      "at": { "after": "served", "nth": 8, "since": "176ms", "within": "41s" },
      "optional": true,
      "until": "partition-4.stop",
    }
  - {
      "id": "partition-4",
      "kind": "partition",
      "shape": "mute",
      "node": "broker-1",
      "since": "jitter-2.start",
      "at": { "after": "served", "since": "472ms", "within": "1s" },
      "until": { "after": "served", "nth": 5, "since": "9237ms" },
      "for": "19237ms",
      "optional": true,
    }
  - {
      "id": "lull-5",
      "kind": "lull",
      "since": "partition-4.start",
      "until": "partition-4.stop",
      "at": "1s",
      "for": "8237ms",
      "optional": true,
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "nodes": ["broker-2", "broker-3"],
      "since": "partition-4.start",
      "at": "1167ms",
      "until": "partition-4.stop",
      "for": "748ms",
      "optional": true,
    }
  - {
      "id": "disk-slow-2",
      "kind": "disk-slow",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "syncBy": "20ms",
      "since": "partition-4.stop",
      "at": { "after": "served", "nth": 5, "since": "147ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "disk-torn-write-3",
      "kind": "disk-torn-write",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "partition-4.stop",
      "at": { "after": "served", "nth": 5, "since": "147ms", "within": "41s" },
      "optional": true,
      "until": "crash-3.stop",
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "callee",
      "since": "disk-slow-2.start",
      "at": { "before": "broker-2 -> broker-3 write result", "nth": 2, "since": "197ms", "within": "3s" },
      "for": "6147ms",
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
      "upTo": "500ms",
      "since": "crash-3.stop",
      "at": { "after": "served", "nth": 3, "since": "198ms", "within": "41s" },
      "optional": true,
      "until": "kill-4.stop",
    }
  - {
      "id": "disk-slow-3",
      "kind": "disk-slow",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "syncBy": "20ms",
      "since": "crash-3.stop",
      "at": { "after": "served", "nth": 3, "since": "198ms", "within": "41s" },
      "optional": true,
      "until": "kill-4.stop",
    }
  - {
      "id": "disk-torn-write-4",
      "kind": "disk-torn-write",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "crash-3.stop",
      "at": { "after": "served", "nth": 3, "since": "198ms", "within": "41s" },
      "optional": true,
      "until": "kill-4.stop",
    }
  - {
      "id": "kill-3",
      "kind": "kill",
      "node": "broker-3",
      "since": "jitter-3.start",
      "at": { "after": "served", "since": "206ms", "within": "1s" },
      "until": { "after": "served", "nth": 25, "since": "9398ms" },
      "for": "19398ms",
      "optional": true,
    }
  - {
      "id": "lull-6",
      "kind": "lull",
      "since": "kill-3.start",
      "until": "kill-3.stop",
      "at": "1s",
      "for": "8398ms",
      "optional": true,
    }
  - {
      "id": "kill-4",
      "kind": "kill",
      "node": "caller",
      "since": "kill-3.start",
      "at": { "before": "unusual", "nth": 2, "since": "100ms", "within": "19398ms" },
      "for": "171ms",
      "optional": true,
    }
  - {
      "id": "jitter-4",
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
      "since": "kill-4.stop",
      "at": { "after": "served", "nth": 8, "since": "457ms", "within": "41s" },
      "optional": true,
      "until": "crash-4.stop",
    }
  - {
      "id": "crash-4",
      "kind": "crash",
      "nodes": ["controller", "broker-1", "broker-2", "broker-3"],
      "since": "jitter-4.start",
      "at": { "after": "served", "since": "422ms", "within": "1s" },
      "for": "59ms",
      "optional": true,
    }
