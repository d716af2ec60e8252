seed: "16"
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
      "until": "102528ms",
    },
  ]
explore: { "baseline": "20s", "writeBack": true, "tail": ["4s", "40s"] }
faults:
  - {
      "id": "jitter-1",
      "kind": "jitter",
      "links": [["n1", "n2"], ["n1", "n3"], ["n2", "n1"], ["n2", "n3"], ["n3", "n1"], ["n3", "n2"]],
      "upTo": "150ms",
      "at": "215ms",
      "until": "58215ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-1",
      "kind": "partition",
      "shape": "split",
      "groups": [["n2"], ["n1", "n3"]],
      "at": "215ms",
      "until": "5445ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-2",
      "kind": "partition",
      "shape": "split",
      "groups": [["n2"], ["n1", "n3"]],
      "at": "10481ms",
      "until": "13372ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "stop-1",
      "kind": "stop",
      "node": "n1",
      "at": "11565ms",
      "until": "16785ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-3",
      "kind": "partition",
      "shape": "split",
      "groups": [["n1"], ["n2", "n3"]],
      "at": "14522ms",
      "until": "21441ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-4",
      "kind": "partition",
      "shape": "split",
      "groups": [["n1"], ["n2", "n3"]],
      "at": "17676ms",
      "until": "18157ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "crash-1",
      "kind": "crash",
      "node": "n3",
      "at": "18890ms",
      "until": "20434ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "crash-2",
      "kind": "crash",
      "node": "n2",
      "at": "20987ms",
      "until": "26637ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-5",
      "kind": "partition",
      "shape": "split",
      "groups": [["n2"], ["n1", "n3"]],
      "at": "21454ms",
      "until": "24963ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "skew-1",
      "kind": "skew",
      "offset": "-22833ms",
      "node": "n2",
      "at": "21454ms",
      "until": "24963ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "stop-2",
      "kind": "stop",
      "node": "n3",
      "at": "26414ms",
      "until": "28114ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-6",
      "kind": "partition",
      "shape": "isolate",
      "node": "n3",
      "at": "27553ms",
      "until": "28072ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "skew-2",
      "kind": "skew",
      "offset": "-15907ms",
      "node": "n3",
      "at": "27553ms",
      "until": "28072ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-7",
      "kind": "partition",
      "shape": "links",
      "links": [["n3", "n2"]],
      "both": true,
      "at": "28703ms",
      "until": "35429ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-8",
      "kind": "partition",
      "shape": "split",
      "groups": [["n3"], ["n1", "n2"]],
      "at": "29615ms",
      "until": "30041ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "stop-3",
      "kind": "stop",
      "node": "n3",
      "at": "31080ms",
      "until": "36235ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-9",
      "kind": "partition",
      "shape": "split",
      "groups": [["n2"], ["n1", "n3"]],
      "at": "38996ms",
      "until": "51750ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "crash-3",
      "kind": "crash",
      "node": "n2",
      "at": "40401ms",
      "until": "53372ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "crash-4",
      "kind": "crash",
      "node": "n3",
      "at": "52601ms",
      "until": "54615ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "stop-4",
      "kind": "stop",
      "node": "n2",
      "at": "53913ms",
      "until": "56890ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-10",
      "kind": "partition",
      "shape": "split",
      "groups": [["n2"], ["n1", "n3"]],
      "at": "55821ms",
      "until": "58215ms",
      "optional": true,
      "since": "served",
    }
  - {
      "id": "partition-11",
      "kind": "partition",
      "shape": "links",
      "links": [["n3", "n2"]],
      "at": "57656ms",
      "until": "58215ms",
      "optional": true,
      "since": "served",
    }
