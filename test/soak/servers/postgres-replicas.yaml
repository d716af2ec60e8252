name: postgres-replicas
nodes:
  - { name: db, command: [./standby.sh], ready: ready to accept connections }
  - { name: standby, command: [./standby.sh], env: { PRIMARY: db }, after: db, ready: started streaming WAL }
  - {
      name: api,
      run: ./shop.mjs,
      count: 2,
      after: standby,
      env: { STORE: postgres, URL: "postgres://postgres@db/postgres" },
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
finally:
  - { run: ./compare-standby.mjs, within: 2m }
