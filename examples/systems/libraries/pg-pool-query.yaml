name: pg-pool-query
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: app, run: ./pg-pool.cjs, after: db, env: { PACKAGE: pg-pool-2.0.7 } }
duration: 30s
