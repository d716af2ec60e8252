name: mariadb-replicas
nodes:
  - name: db
    program: mariadb
    config:
      database: shop
      settings: { server_id: 1, log_bin: binlog, sync_binlog: 1 }
      init: &init |
        CREATE TABLE orders (id varchar(40) PRIMARY KEY);
        CREATE TABLE stock (id int PRIMARY KEY, n int NOT NULL);
        INSERT INTO stock VALUES (1, 1000);
        CREATE TRIGGER take AFTER INSERT ON orders FOR EACH ROW UPDATE stock SET n = n - 1;
  - name: replica
    program: mariadb
    config:
      database: shop
      settings: { server_id: 2, sync_master_info: 1, sync_relay_log_info: 1 }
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
