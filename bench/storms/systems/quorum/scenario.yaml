name: quorum
nodes:
  - { name: r, count: 5, run: ./replica.mjs, env: { ID: "{id}", PEERS: "{peers}" } }
workload: [{ kind: register, client: ./client.mjs, rate: 10/s }]
incidents: all
