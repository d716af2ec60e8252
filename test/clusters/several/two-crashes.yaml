name: two-crashes
nodes:
  - { name: n, count: 3, run: ./member.js, env: { PEERS: "{peers}", BUGS: "timeout,slots,clock" } }
workload: [{ kind: register, client: ../clients/register.js, rate: 30/s }]
