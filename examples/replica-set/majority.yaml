name: majority
nodes:
  - { name: db, program: mongodb, count: 3 }
  - {
      name: api,
      run: ./server.js,
      after: db,
      env: { MONGODB_URI: "mongodb://db1,db2,db3/shop?replicaSet=rs0&w=majority" },
    }
workload:
  - { run: ./customer.js, after: api }
faults:
  - kind: partition
    shape: split
    groups: [[db1], [db2, db3]]
    at: { before: api -> db insert orders, nth: 7 }
    for: 14s
