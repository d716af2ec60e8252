name: replica-set-digests
nodes:
  - name: db
    program: mongodb
    count: 3
    config:
      database: shop
      hashCalls: true
      settings: { electionTimeoutMillis: 1500, heartbeatIntervalMillis: 500 }
      init: 'db.stock.insertMany([{ _id: 1 }, { _id: 2 }, { _id: 3 }]); db.createCollection("orders");'
workload:
  - { run: ./document-clients.mjs, after: db, env: { URI: "mongodb://db1,db2,db3/shop?w=1", PAUSE: 1000 } }
faults:
  - { kind: partition, shape: isolate, node: primary, at: [500ms, 1s], for: 3s }
  - { kind: crash, node: any-follower, at: [1s, 3s], for: 100ms, optional: true }
duration: 8s
