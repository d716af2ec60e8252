name: mysql-replicas
nodes:
  - name: db
    program: mysql
    config:
      database: shop
      settings: { server_id: 1, log_bin: binlog, gtid_mode: "ON", enforce_gtid_consistency: "ON" }
      init: &init |
        CREATE TABLE orders (id varchar(40) PRIMARY KEY);
        CREATE TABLE stock (id int PRIMARY KEY, n int NOT NULL);
        INSERT INTO stock VALUES (1, 1000);
        CREATE TRIGGER take AFTER INSERT ON orders FOR EACH ROW UPDATE stock SET n = n - 1;
  - name: replica
    program: mysql
    config:
      database: shop
      # A power loss can tear the relay log, which is not synced.
      settings:
        { server_id: 2, relay_log_recovery: true, log_bin: binlog, gtid_mode: "ON", enforce_gtid_consistency: "ON" }
      init: *init
  - { name: replicate, run: ./replicate.mjs, after: [db, replica] }
  - { name: api, run: ./shop.mjs, count: 2, after: replicate, env: { STORE: mysql, URL: "mysql://root@db/shop" } }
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
  - { sql: SELECT n + (SELECT count(*) FROM orders) FROM stock, node: db, equals: 1000 }
  - { sql: SELECT n FROM stock, node: db, name: left }
  - { sql: SELECT n FROM stock, node: replica, sameAs: left, within: 2m }
