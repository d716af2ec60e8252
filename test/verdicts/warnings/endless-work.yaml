nodes: [{ name: n, count: 2, run: ./member.mjs }]
workload: [{ kind: unique-ids, client: ./client.mjs, clients: 1, rate: 5/s, until: 3s }]
duration: 6s
