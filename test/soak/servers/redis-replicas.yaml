name: redis-replicas
nodes:
  - name: db
    program: redis-server
    count: 3
    config:
      # The small size makes the server rewrite its log during a run.
      settings: { appendonly: yes, appendfsync: always, auto-aof-rewrite-min-size: 500 }
  - name: sentinel
    program: redis-sentinel
    count: 3
    config: { monitor: db, settings: { down-after-milliseconds: 1000, failover-timeout: 2000 } }
  - {
      name: api,
      run: ./shop.mjs,
      count: 2,
      after: db,
      env: { STORE: redis, SENTINELS: "sentinel1,sentinel2,sentinel3" },
    }
workload:
  - kind: http
    target: http://api:3000
    clients: 2
    until: 2s
    rate: 8/s
    steps:
      - { request: "PUT /orders/{uuid}", expect: 200 }
      - { request: GET /stock, expect: 200 }
