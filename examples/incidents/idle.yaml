nodes: [{ name: api, run: ./shop.mjs }]
faults: [{ kind: kill, node: api, at: 1s, for: 2s }]
duration: 5s
