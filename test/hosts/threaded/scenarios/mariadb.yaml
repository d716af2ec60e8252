# About one seed in four loses its power before the clients end.
name: mariadb-digests
nodes:
  - name: db
    program: mariadb
    config:
      user: app
      password: secret
      database: shop
      hashCalls: true
      init: >-
        CREATE TABLE stock (id int PRIMARY KEY, units int); INSERT INTO stock VALUES (1, 9), (2, 9), (3, 9);
        CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, item int, token char(36), at datetime(6));
workload:
  - { run: ./sql-clients.mjs, after: db }
faults:
  - { kind: mariadb-stalls, at: 0s, for: 100ms, share: 0.5% }
  - { kind: crash, node: db, at: [20ms, 1s], for: 100ms, optional: true }
duration: 2s
