name: mariadb
nodes:
  - name: db
    program: mariadb
    config:
      database: shop
      init: |
        CREATE TABLE orders (id varchar(40) PRIMARY KEY);
        CREATE TABLE stock (id int PRIMARY KEY, n int NOT NULL);
        INSERT INTO stock VALUES (1, 1000);
        CREATE TRIGGER take AFTER INSERT ON orders FOR EACH ROW UPDATE stock SET n = n - 1;
  - { name: api, run: ./shop.mjs, count: 2, after: db, env: { STORE: mysql, URL: "mysql://root@db/shop" } }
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
  - { sql: SELECT n + (SELECT count(*) FROM orders) FROM stock, equals: 1000 }
