# Needs etcd 3.4.16, in which a single member answers a write before it has synced it. FAULTLINE_COMMANDS names its installation.
name: etcd-lost-write
about: The real etcd 3.4.16 loses power just after it has acknowledged a write.
nodes:
  - name: etcd
    command:
      - etcd
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
    ready: ready to serve client requests
workload: [{ kind: register, client: ../../../examples/workloads/etcd.js, until: 5s, revision: 1 }]
faults: [{ kind: crash, node: etcd, at: { answered: "* -> etcd POST /v3/kv/put", nth: 23 }, for: 200ms }]
kernelRevision: 1
