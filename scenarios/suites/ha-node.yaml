# yaml-language-server: $schema=../../schema/scenario.json
name: ha-node-incidents
about: A replicated database of five nodes, whose leader meets each built-in incident.
nodes: [{ program: ha-node, name: db, count: 5 }]
workload: [{ kind: kv, rate: 10/s }]
incidents: { timings: 3 }
margin: { downtime: 500ms }
duration: 12s
