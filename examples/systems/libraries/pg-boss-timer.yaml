name: pg-boss-timer
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: worker, run: ./pg-boss.cjs, after: db, env: { PACKAGE: pg-boss-8.4.1 } }
duration: 30s
