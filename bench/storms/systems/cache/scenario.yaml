name: cache
nodes:
  - { name: origin, run: ./origin.mjs, env: { EDGES: "edge1,edge2,edge3" } }
  - { name: edge, count: 3, run: ./edge.mjs, env: { ID: "{id}" }, after: origin }
workload: [{ kind: register, client: ./client.mjs, target: edge, rate: 10/s }]
incidents: all
