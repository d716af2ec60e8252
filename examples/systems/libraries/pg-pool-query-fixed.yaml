name: pg-pool-query-fixed
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: app, run: ./pg-pool.cjs, after: db, env: { PACKAGE: pg-pool-2.0.8 } }
duration: 30s
