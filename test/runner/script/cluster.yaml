nodes: [{ program: ha-node, count: 3 }]
