extends: ./linearizable.yaml
name: etcd-incidents
about: What each partition, pause and restart of its leader costs the clients of etcd.
incidents: { timings: 2 }
