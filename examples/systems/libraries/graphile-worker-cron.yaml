name: graphile-worker-cron
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: worker, run: ./graphile-worker.cjs, after: db, env: { PACKAGE: graphile-worker-0.16.6 } }
duration: 3m
