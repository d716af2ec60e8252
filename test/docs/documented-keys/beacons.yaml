use: [./definitions.mjs]
nodes: [{ program: beacon }]
faults: [{ kind: wobble, node: n1, at: 1s, for: 1s }]
duration: 3s
