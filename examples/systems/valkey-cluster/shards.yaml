name: valkey-cluster-shards
about: The same cluster, with a client that takes a key and follows MOVED. Every shard then has data to lose.
nodes:
  - name: v
    count: 6
    command: [valkey-server, /simdata/valkey.conf]
    status: [sh, -c, "valkey-cli info replication | grep -E '^(role|master_(host|link_status|repl_offset)):'"]
    files:
      valkey.conf:
        text: |
          cluster-enabled yes
          cluster-node-timeout 2000
          protected-mode no
          appendonly yes
          auto-aof-rewrite-min-size 2kb
          repl-backlog-size 16kb
          appendfsync always
    setup:
      - [
          valkey-cli,
          --cluster,
          create,
          { eachMember: "{address}:6379", split: true },
          --cluster-replicas,
          1,
          --cluster-yes,
        ]
workload: [{ kind: set, client: ./shards.mjs, until: 10s }]
