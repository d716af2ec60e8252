name: postgres-lock
about: Two workers share a lock and an election in PostgreSQL, whose commits are asynchronous by default.
nodes:
  - name: db
    program: postgres
    config:
      database: app
      settings: { synchronous_commit: "off" }
      init: |
        CREATE TABLE invoices (id serial PRIMARY KEY, token bigint NOT NULL);
        CREATE TABLE reminders (id serial PRIMARY KEY, token bigint NOT NULL);
  - { name: w, run: ./worker.mjs, count: 2, after: db }
duration: 12s
