name: etcd-linearizable
about: By default, a member asks a majority before it answers a read.
nodes:
  - name: etcd
    count: 3
    command:
      - etcd
      - --name={name}
      - --listen-peer-urls=http://0.0.0.0:2380
      - --listen-client-urls=http://0.0.0.0:2379
      - --initial-advertise-peer-urls=http://{name}:2380
      - --advertise-client-urls=http://{name}:2379
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      # The default is 100,000 entries, which no run reaches.
      - --snapshot-count=50
    observe: { role: 'became (?<role>leader|follower|candidate) at term (?<term>\d+)' }
    ready: ready to serve client requests
    status: [sh, -c, "ETCDCTL_API=3 etcdctl endpoint status --write-out=fields | grep -E 'Leader|Raft|Revision'"]
workload: [{ kind: register, client: ../../workloads/etcd.js, env: { READS: linearizable }, until: 10s }]
