# About one seed in four loses its power before the clients end.
name: mongodb-digests
nodes:
  - name: db
    program: mongodb
    config:
      database: shop
      hashCalls: true
      init: 'db.stock.insertMany([{ _id: 1 }, { _id: 2 }, { _id: 3 }]); db.createCollection("orders");'
workload:
  - { run: ./document-clients.mjs, after: db }
faults:
  - { kind: mongodb-stalls, at: 0s, for: 100ms, share: 0.5% }
  - { kind: crash, node: db, at: [20ms, 1s], for: 100ms, optional: true }
duration: 2s
