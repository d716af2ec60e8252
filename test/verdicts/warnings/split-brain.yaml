nodes: [{ name: n, count: 2, run: ./leader.mjs }]
workload: [{ kind: unique-ids, client: ./client.mjs, clients: 4, rate: 20/s, until: 4s }]
faults: [{ kind: partition, shape: isolate, node: n1, at: 1s, for: 2s }]
duration: 5s
