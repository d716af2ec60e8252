nodes: [{ name: api, run: ./node.mjs }]
duration: 1s
