name: postgres-js-listeners
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: api, program: http-stub, config: { routes: { POST /mails: {}, POST /audits: {} } } }
  - { name: listener, run: ./postgres.cjs, args: [listener], after: db, env: { PACKAGE: postgres-3.3.0 } }
  - { name: notifier, run: ./postgres.cjs, args: [notifier], after: db, env: { PACKAGE: postgres-3.3.0 } }
# After a restart of the database, the same bug loses both listeners.
explore: { without: [deployments, kills, power-loss] }
duration: 30s
