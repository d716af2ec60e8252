name: small
nodes: [{ program: ha-node, count: 3 }]
duration: 1s
