name: one-rule
nodes:
  - { name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", BUGS: "stale,unsynced" } }
workload: [{ kind: register, client: ../clients/register.js, rate: 30/s }]
