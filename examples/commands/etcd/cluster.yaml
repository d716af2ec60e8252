# Three members of the real etcd. Its default reads stay linearizable, whatever happens to the leader.
name: etcd-cluster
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
    observe:
      role: 'became (?<role>leader|follower|candidate) at term (?<term>\d+)'
    ready: ready to serve client requests
  - { name: front, run: ./front.mjs, after: etcd, env: { MEMBERS: "etcd1,etcd2,etcd3" } }
workload:
  - kind: http
    target: http://front:3000
    after: front
    clients: 4
    rate: 5/s
    keys: 2
    until: 12s
    steps:
      - { request: "PUT /{key}", json: { value: "{n}" }, as: { write: "{key}", value: json.value }, expect: [200, 503] }
      - { request: "GET /{key}", as: { read: "{key}", value: json.value }, expect: [200, 404, 503] }
faults:
  - { kind: partition, shape: split, groups: [[leader], [followers]], at: 3s, for: 2s }
  - { kind: strobe, node: etcd2, offset: +2s, every: 300ms, at: 3s, for: 3s }
  - { kind: crash, node: leader, at: [6s, 7s], for: 1s }
  - { kind: flap, shape: { shape: isolate, node: etcd3 }, down: 200ms, up: 400ms, at: 9s, for: 2s }
checks: [linearizable]
duration: 15s
