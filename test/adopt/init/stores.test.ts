// `init` for projects on MySQL, MariaDB, MongoDB and Redis with Sentinel. No server has to be installed.
import { describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { createInit, type Files } from "./run-init.ts";

const runInit = createInit();
const SECRET = "not-a-secret";
const SERVER = 'require("node:http").createServer((_, r) => r.end("ok")).listen(3000);\n';

async function init(files: Files, ...packages: string[]) {
  const dependencies = Object.fromEntries(packages.map((name) => [name, "1"]));
  const manifest = JSON.stringify({ name: "shop", scripts: { start: "node server.js" }, dependencies });
  const found = await runInit({ "server.js": SERVER, "package.json": manifest, ...files }, ["--no-boot"]);
  expect(found.text).not.toMatch(/hunter2|swordfish/);
  await loadFile(found.paths[0]!);
  return found;
}

describe("MySQL", () => {
  it("takes over accounts, options and scripts, and gives both sides one password", async () => {
    const { nodes, gaps } = await init({
      "compose.yaml": `services:
  db:
    image: mysql:8.4
    command: --default-authentication-plugin=mysql_native_password --max_connections 20 --skip-log-bin --ssl-ca=/ca.pem
    environment: { MYSQL_ROOT_PASSWORD: swordfish, MYSQL_USER: shop, MYSQL_PASSWORD: "\${PASSWORD}", MYSQL_DATABASE: orders }
    volumes: [./sql:/docker-entrypoint-initdb.d, ./conf:/etc/mysql/conf.d]
  load: { image: mysql, command: sh -c "mysql -h db < /dump.sql" }
  api: { build: ., environment: { DB_HOST: db, DB_USER: shop, DB_PASSWORD: "\${PASSWORD}" } }`,
      ".env": "PASSWORD=hunter2hunter2hunter2hunter2hunter2",
      "sql/1.sql": "CREATE TABLE a (id int);",
      "conf/my.cnf": '[client]\nport = 1\n[mysqld]\n# A comment\nsql_mode = "ANSI,TRADITIONAL"\nwait_timeout=5 # s\n',
    });
    const settings = { sql_mode: "ANSI,TRADITIONAL", wait_timeout: "5", max_connections: "20", "skip-log-bin": true };
    const config = {
      user: "shop",
      password: SECRET,
      rootPassword: SECRET,
      database: "orders",
      settings,
      init: "../sql",
    };
    expect(nodes["db"]).toEqual({ name: "db", program: "mysql", config });
    expect(nodes["api"]).toMatchObject({ after: ["db"], env: { DB_PASSWORD: SECRET } });
    expect(gaps).toEqual([
      "db: ssl-ca not taken over.",
      expect.stringMatching(/^load: left out, because it runs a client/),
    ]);
  });

  it.each([
    ["bitnami/mariadb", "MARIADB_ROOT_PASSWORD: in-code, MARIADB_PORT_NUMBER: 3307", "mariadb", { port: 3307 }],
    ["mariadb:11", "MYSQL_ROOT_PASSWORD: in-code", "mariadb", {}],
    ["percona/percona-server:8.0", "MYSQL_ROOT_PASSWORD: in-code", "mysql", {}],
  ])("keeps the password of %s if the code has it", async (image, variables, program, more) => {
    const compose = `services: { db: { image: "${image}", ports: ["3399:3306"], environment: { ${variables} } } }`;
    const { nodes } = await init({ "compose.yaml": compose, "db.js": 'connect({ password: "in-code" });' }, "mysql2");
    expect(nodes["db"]).toEqual({
      name: "db",
      program,
      config: { rootPassword: "in-code", database: "test", ...more },
    });
    expect(nodes["app"]).toMatchObject({ localhost: { 3399: expect.stringMatching(/^db/) as string } });
  });

  it.each([
    ["DATABASE_URL=mysql://ann:hunter2@localhost:3310/shop", { user: "ann", password: SECRET, database: "shop" }],
    ["DB_CLIENT=mysql2\nDB_HOST=localhost\nDB_USER=root\nDB_PASS=\nDB_NAME=shop", { database: "shop" }],
    ["MYSQL_HOST=127.0.0.1\nMYSQL_USER=root\nMYSQL_PASSWORD=hunter2", { rootPassword: SECRET }],
  ])("is chosen among two drivers by %j, and gets the migrations", async (variables, config) => {
    const { nodes } = await init({ ".env.example": variables, "schema.sql": "" }, "pg", "mysql2");
    expect(Object.keys(nodes)).toEqual(["db", "app"]);
    expect(nodes["db"]).toEqual({ name: "db", program: "mysql", config: { ...config, init: "../schema.sql" } });
  });

  it("stays away from a project whose variables mean PostgreSQL", async () => {
    const { nodes } = await init({ ".env": "DB_HOST=localhost\nDB_USER=ann" }, "pg", "mysql2", "mongodb");
    expect(Object.values(nodes)).toMatchObject([{ program: "postgres", config: { user: "ann" } }, { name: "app" }]);
  });
});

describe("MongoDB", () => {
  it.each([
    ["mongo:7", "MONGO_INITDB_ROOT_USERNAME: root, MONGO_INITDB_ROOT_PASSWORD: hunter2"],
    ["mongodb/mongodb-community-server", "MONGODB_INITDB_ROOT_USERNAME: root, MONGODB_INITDB_ROOT_PASSWORD: hunter2"],
    ["bitnami/mongodb", "MONGODB_ROOT_PASSWORD: hunter2"],
  ])("has the account of %s", async (image, variables) => {
    const { nodes, gaps } = await init({
      "compose.yaml": `services:
  db: { image: "${image}", environment: { ${variables} }, volumes: [./init.js:/docker-entrypoint-initdb.d/init.js] }
  api: { build: ., environment: { MONGO_URL: "mongodb://root:hunter2@db/shop?authSource=admin" } }`,
      "init.js": "db.items.insertOne({});",
    });
    const config = { user: "root", password: SECRET, database: "shop", init: "../init.js" };
    expect([nodes["db"], gaps]).toEqual([{ name: "db", program: "mongodb", config }, []]);
    expect(nodes["api"]).toMatchObject({ env: { MONGO_URL: `mongodb://root:${SECRET}@db/shop?authSource=admin` } });
  });

  it("makes one group of the members of a replica set", async () => {
    const member = (i: number) =>
      `  mongo${i}: { image: mongo, command: "mongod --replSet main --bind_ip_all --port 2701${i}" }`;
    const { nodes, gaps } = await init({
      "compose.yaml": `services:\n${[1, 2, 3].map(member).join("\n")}
  setup: { image: mongo, entrypoint: [mongosh, --host, mongo1, --eval, "rs.initiate()"], depends_on: [mongo1] }
  api: { build: ., depends_on: [setup], environment: { URL: "mongodb://mongo1:27011,mongo2:27012,mongo3:27013/shop" } }`,
    });
    expect(nodes["mongo"]).toMatchObject({ count: 3, config: { replicaSet: "main", port: 27_011 } });
    const URL = "mongodb://mongo1:27011,mongo2:27011,mongo3:27011/shop";
    expect(nodes["api"]).toMatchObject({ after: ["mongo"], env: { URL } });
    expect(gaps).toEqual([expect.stringMatching(/^setup: left out/)]);
  });

  it("runs beside a PostgreSQL that DB_HOST means", async () => {
    const { nodes } = await init({ ".env": "DB_HOST=localhost\nMONGO_URL=mongodb://localhost/a" }, "pg", "mongoose");
    expect(Object.values(nodes)).toMatchObject([{ program: "postgres" }, { program: "mongodb" }, { name: "app" }]);
  });

  it("takes the example of .env that fits its Compose file", async () => {
    const examples = { "env.example-a": "URL=postgres://db/a", "env.example-document": "URL=mongodb://db/b" };
    const { nodes } = await init(
      { ...examples, "compose.yaml": "services: { db: { image: mongo } }" },
      "pg",
      "mongoose",
    );
    expect(Object.values(nodes)).toMatchObject([
      { config: { database: "b" } },
      { envFile: ["../env.example-document"] },
    ]);
  });

  it("stands in for a cluster of Atlas, with the user of its URL", async () => {
    const { nodes } = await init(
      { ".env": "MONGODB_URI=mongodb+srv://ann:hunter2@a.example.net/shop?w=majority" },
      "mongoose",
    );
    expect(nodes["app"]).toMatchObject({ env: { MONGODB_URI: `mongodb://ann:${SECRET}@db:27017/shop?w=majority` } });
    expect(nodes["db"]).toMatchObject({
      config: { init: expect.stringMatching(/"shop".*createUser.*"ann"/) as string },
    });
  });
});

describe("Redis with Sentinel", () => {
  it.each([
    `
  redis-master: { image: bitnami/redis, environment: { REDIS_REPLICATION_MODE: master, REDIS_PASSWORD: hunter2 } }
  redis-replica: { image: bitnami/redis, scale: 2, environment: { REDIS_REPLICATION_MODE: slave, REDIS_MASTER_HOST: redis-master } }
  sentinel:
    image: bitnami/redis-sentinel
    deploy: { replicas: 3 }
    environment: { REDIS_MASTER_HOST: redis-master, REDIS_MASTER_SET: main, REDIS_SENTINEL_DOWN_AFTER_MILLISECONDS: 900 }`,
    `
  redis-b: { image: redis, scale: 2, command: redis-server --replicaof redis-a 6379 --masterauth hunter2 }
  redis-a: { image: redis, command: redis-server --requirepass hunter2 }
  sentinel-1: &sentinel
    image: redis
    command: sh -c 'echo "sentinel monitor main 172.20.0.2 6379 2" > s.conf && echo "sentinel down-after-milliseconds main 900" >> s.conf && redis-sentinel s.conf'
  sentinel-2: *sentinel
  sentinel-3: *sentinel`,
  ])("becomes two groups of the real server (%#)", async (services) => {
    const { nodes, gaps } = await init({
      "compose.yaml": `services:${services}\n  api: { build: ., environment: { A: "redis://redis/1" } }`,
    });
    expect(nodes["api"]).toMatchObject({ env: { A: "redis://redis1/1" } });
    const config = { monitor: "redis", masterName: "main", settings: { "down-after-milliseconds": 900 } };
    expect(nodes["redis"]).toMatchObject({ program: "redis-server", count: 3, config: { password: SECRET } });
    expect(nodes["sentinel"]).toMatchObject({ program: "redis-sentinel", count: 3, config });
    expect([Object.keys(nodes), gaps]).toEqual([["redis", "sentinel", "api"], []]);
  });
});
