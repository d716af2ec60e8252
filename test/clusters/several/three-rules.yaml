name: three-rules
nodes:
  - {
      name: n,
      count: 3,
      run: ./member.js,
      env: { PEERS: "{peers}", BUGS: "epoch,unsynced,slots" },
      observe: { epoch: 'epoch (\d+)' },
    }
workload: [{ kind: register, client: ../clients/register.js, rate: 30/s }]
checks: [all, { never-decreases: epoch }]
