name: queue
nodes:
  - { name: redis, program: redis, config: { appendonly: yes, appendfsync: always } }
  - { name: q, count: 2, run: ./broker.mjs, env: { ID: "{id}", PEER: "{peers}" }, after: redis }
workload: [{ kind: queue, client: ./client.mjs, target: q, rate: 10/s }]
incidents: all
