name: dqlite
about: Three members of dqlite's demo. The first founds the cluster, and the others join it one by one.
nodes:
  - name: n
    count: 3
    status: [sh, -c, "dqlite -s {address}:9000 demo .leader; dqlite -s {address}:9000 demo .cluster"]
    command: [dqlite-demo, "--api=0.0.0.0:8000", "--db={address}:9000", --dir=/simdata, "--join=n1:9000"]
    first:
      command: [dqlite-demo, "--api=0.0.0.0:8000", "--db={address}:9000", --dir=/simdata]
workload: [{ kind: register, client: ./client.mjs, until: 10s }]
