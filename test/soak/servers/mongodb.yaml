name: mongodb
nodes:
  - name: db
    program: mongodb
    config: { database: shop, init: "db.stock.insertOne({ _id: 1, n: 1000, orders: [] })" }
  - { name: api, run: ./shop.mjs, count: 2, after: db, env: { STORE: mongodb, URL: "mongodb://db/shop" } }
workload:
  - kind: http
    target: http://api:3000
    clients: 2
    until: 2s
    rate: 8/s
    steps:
      - { request: "PUT /orders/{uuid}", expect: 200 }
      - { request: GET /stock, expect: 200 }
finally:
  - { mongosh: "db.stock.find().map(({ n, orders }) => n + new Set(orders).size)", equals: [1000] }
