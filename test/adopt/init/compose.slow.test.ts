import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { interpolate } from "../../../src/lab/scenario/compose/interpolate.ts";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { PROJECTS } from "./compose-projects.ts";
import { createInit, outcomeOf } from "./run-init.ts";

const init = createInit();

describe("init --from", () => {
  it.each(["visits", "linked", "variables", "mounted", "queue", "proxied", "extended", "mixed"] as const)(
    "makes a scenario of %s that holds, and a deployment that is valid",
    async (name) => {
      const { paths, gaps, text } = await init(PROJECTS[name], ["--deploy", "--no-boot"]);
      expect(await outcomeOf(paths[0]!)).toBe("holds");
      await expect(loadFile(paths[1]!)).resolves.toHaveLength(1);
      for (const gap of gaps) expect(text).toContain(`# ${gap}\n`);
    },
  );

  it("takes over names, links, replicas, the start order and the supervisor", async () => {
    expect((await init(PROJECTS.linked)).nodes).toEqual({
      store: { name: "store", program: "redis", aliases: ["redis-cache", "sessions"] },
      web_app: {
        name: "web_app",
        run: "../server.js",
        after: ["store"],
        env: { REDIS_URL: "redis://sessions", PORT: "4000" },
      },
    });
    const { nodes, workload, gaps } = await init(PROJECTS.queue);
    expect(nodes).toMatchObject({
      worker: { run: "../worker.js", args: ["--concurrency", "2"], count: 2, ready: "1s", restart: "always" },
      api: { after: ["migrate", "worker", "queue"], envFile: ["../app.env"] },
    });
    expect(nodes["migrate"]).toEqual({
      name: "migrate",
      run: "../migrate.js",
      after: ["queue"],
      envFile: ["../app.env"],
    });
    expect(workload).toMatchObject([{ target: "http://api:3000", steps: [{ request: "GET /healthz" }] }]);
    expect(gaps).toEqual([]);
  });

  it("replaces mail catchers, and leads their published SMTP ports to them", async () => {
    const { nodes, gaps } = await init({
      ...PROJECTS.visits,
      "mail.Dockerfile": "FROM node:26\nRUN npm i -g maildev\nCMD maildev",
      "compose.yaml": `services:
  built: { build: { context: ., dockerfile: mail.Dockerfile } }
  mail: { image: "axllent/mailpit:v1", ports: ["1026:1025", "8025:8025"] }
  dev: { image: maildev/maildev, environment: { MAILDEV_SMTP_PORT: 26 }, ports: ["2626:26"] }`,
    });
    expect(nodes["mail"]).toEqual({ name: "mail", program: "smtp-stub" });
    expect(nodes).toMatchObject({
      built: { program: "smtp-stub" },
      dev: { program: "smtp-stub", config: { port: 26 } },
      app: { localhost: { 1026: "mail:25", 2626: "dev:26" } },
    });
    expect(nodes["app"]).not.toHaveProperty("localhost.8025");
    expect(gaps).toEqual([]);
  });

  it("follows stages, entry points, scripts and extends to the start file", async () => {
    expect((await init(PROJECTS.proxied)).nodes).toMatchObject({
      web: {
        run: "../web/server.js",
        count: 3,
        restart: "on-failure",
        aliases: ["web.internal"],
        env: { PORT: "5000", NODE_ENV: "production" },
      },
      nginx: { program: "load-balancer", config: { to: "web:5000" } },
    });
    expect((await init(PROJECTS.mounted)).nodes["node"]).toMatchObject({
      run: "../src/index.js",
      args: ["--quiet"],
      env: { NODE_ENV: "development" },
    });
    expect((await init(PROJECTS.extended)).nodes["webapp"]).toMatchObject({ env: { PORT: "3000", MODE: "own" } });
  });

  it("has the values of Compose, and refers to secrets without copying them", async () => {
    const { nodes, text, gaps } = await init(PROJECTS.variables);
    expect(nodes["api"]).toMatchObject({ envFile: ["../.env"], restart: "always" });
    expect((nodes["api"] as { env?: object }).env).toEqual({
      VERSION: "1.1",
      ZIP: "7",
      DEBUG: "false",
      PRICE: "$5",
      LEVEL: "info",
      REGION: "",
      JWT_SECRET: "not-a-secret",
      PAYMENTS: "not-a-secret",
      REDIS_URL: "redis://:not-a-secret@valkey:6379",
      REDIS_PASSWORD: "not-a-secret",
    });
    expect(`${text}${gaps.join()}${(await init(PROJECTS.prisma)).text}`).not.toMatch(
      /hunter2|swordfish|sk_live|horse|s3cret/,
    );
    expect(gaps).toEqual([
      ".env does not set REGION, so it is empty.",
      expect.stringMatching(/^api: the secret in JWT_SECRET, PAYMENTS, REDIS_URL is not copied/),
    ]);
    expect(nodes["valkey"]).toMatchObject({ config: { save: "60 1", requirepass: "not-a-secret" } });
  });

  it("carries over the settings of Redis from flags, a mounted file and variables", async () => {
    const { nodes, text, gaps } = await init({
      ...PROJECTS.visits,
      "conf/redis.conf": '# Cache\r\nsave ""\r\nmaxmemory 1gb\r\nuser app on >swordfish ~* +@all\r\nbind 0.0.0.0\r\n',
      "compose.yaml": `services:
  web: { build: . }
  a: { image: redis, command: [/etc/redis/redis.conf, --maxmemory, 64mb, --io-threads, 2], volumes: ["./conf:/etc/redis"] }
  b: { image: redis, command: sh -c 'exec redis-server --appendonly yes --requirepass "$$P" --maxmemory $$M' }
  c: { image: bitnami/redis, environment: { REDIS_PASSWORD: swordfish, REDIS_EXTRA_FLAGS: --timeout 5 } }
  d: { image: redis, command: redis-server /missing.conf --cluster-enabled yes --save 9 1 --save 1 9 }
`,
    });
    expect(["a", "b", "c", "d"].map((name) => (nodes[name] as { config?: object }).config)).toEqual([
      { save: "", maxmemory: "64mb", user: ["app on >not-a-secret ~* +@all"] },
      { appendonly: "yes", requirepass: "not-a-secret" },
      { appendonly: "yes", save: "", requirepass: "not-a-secret", timeout: "5" },
      { save: "9 1 1 9" },
    ]);
    expect(text).not.toContain("swordfish");
    expect(gaps.map((gap) => gap.split(" not taken over")[0])).toEqual([
      "a: io-threads",
      "b: maxmemory",
      "d: /missing.conf, cluster-enabled",
    ]);
  });

  it.each([
    [
      "prisma",
      [
        /^db: the init script .*init\.sql does not exist/,
        /^server: prisma migrate deploy does not run/,
        /^server: a shell starts server.js without exec/,
      ],
    ],
    [
      "unbuilt",
      [/^nest: the env_file \.env does not/, /^nest: "extra_hosts"/, /^nest: dist.main does not exist; build/],
    ],
    [
      "mixed",
      [/^vote: left out, .*(vote-server is not on this machine|needs Linux)/, /^site: .*leads to no Node\.js file/],
    ],
  ] as const)("names in one line each thing that %s lacks", async (name, lines) => {
    expect((await init(PROJECTS[name])).gaps).toEqual(lines.map((line): unknown => expect.stringMatching(line)));
  });

  it("takes over the account, the settings and the init scripts of PostgreSQL", async () => {
    const { nodes, gaps, paths, text } = await init({
      ...PROJECTS.visits,
      "db.env": "POSTGRES_DB=orders\nPOSTGRES_PASSWORD=s3cret\nPOSTGRES_INITDB_ARGS=--locale=de_DE",
      "sql/1.sql": "",
      "mixed/10.sql": "",
      "mixed/2.sql": "",
      "mixed/3.sh": "",
      "compose.yaml": `services:
  web: { build: ., depends_on: [db] }
  db:
    image: postgres:17-alpine
    command: postgres -c max_connections=20 -c jit=on --lock-timeout=1s -p 6432
    env_file: db.env
    environment: { POSTGRES_USER: shop }
    volumes: ["./sql:/docker-entrypoint-initdb.d:ro", "data:/var/lib/postgresql/data"]
  vectors: { image: "pgvector/pgvector:pg17", volumes: ["./mixed/:/docker-entrypoint-initdb.d/"] }
  bare: { image: postgres }
`,
    });
    const settings = { max_connections: "20", lock_timeout: "1s" };
    expect(nodes).toMatchObject({
      web: { after: ["db"] },
      db: { program: "postgres", config: { user: "shop", database: "orders", port: 6432, settings, init: "../sql" } },
      vectors: { config: { init: ["../mixed/10.sql", "../mixed/2.sql"] } },
    });
    expect(nodes["bare"]).toEqual({ name: "bare", program: "postgres" });
    expect(gaps).toEqual([
      "db: jit, POSTGRES_INITDB_ARGS not taken over.",
      expect.stringMatching(/^vectors: mixed.3\.sh does not run/),
      expect.stringMatching(/^vectors: .* the extension pgvector/),
    ]);
    expect(text).not.toContain("s3cret");
    await expect(loadFile(paths[0]!)).resolves.toHaveLength(1);
  });

  it("points a service that runs beside its containers at PostgreSQL's node", async () => {
    const project = {
      "server.js": PROJECTS.visits["server.js"],
      "package.json": '{ "scripts": { "start": "node server.js" }, "dependencies": { "pg": "8" } }',
      ".env": "DB_URL=postgresql://shop:s3cret@localhost:5433/orders?sslmode=disable\nPGPORT=5433\n",
    };
    const compose = "services:\n  pg: { image: postgres, ports: ['5433:5432'], environment: [POSTGRES_USER=shop] }";
    expect((await init({ ...project, "compose.yaml": compose })).nodes).toMatchObject({
      pg: { program: "postgres", config: { user: "shop" } },
      app: {
        after: ["pg"],
        localhost: { 5432: "pg", 5433: "pg:5432" },
        envFile: ["../.env"],
      },
    });
    expect((await init(project, ["--no-boot"])).nodes["db"]).toMatchObject({
      config: { user: "shop", database: "orders" },
    });
  });

  it("reads files that Windows saved", async () => {
    const files = Object.entries(PROJECTS.proxied).map(
      ([path, text]) =>
        [
          path,
          Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, path.endsWith(".yaml") ? "utf16le" : "utf8"),
        ] as const,
    );
    expect((await init(Object.fromEntries(files))).text).toBe((await init(PROJECTS.proxied)).text);
  });

  it.each([
    ["services:\n  a: [", /^compose\.yaml:2:\d+ COMPOSE/],
    ["web:\n  build: .\n", /Invalid "services"/],
    ["services:\n  a:\n    restart: sometimes\n", /^compose\.yaml:3:14 COMPOSE: Invalid "services\.a\.restart"/],
    ["services:\n  a:\n    image: ${IMAGE\n", /^compose\.yaml:3:12 COMPOSE: Invalid variable/],
    ["services:\n  a: { extends: b }\n  b: { extends: a }\n", /Cannot extend/],
    ["services:\n  a: { image: memcached }\n", /No service runs code of this project\.\n {2}a: left out/],
  ])("refuses %j, and writes nothing", async (text, message) => {
    const { code, stderr, folder } = await init({ "compose.yaml": text });
    expect([code, readdirSync(folder)]).toEqual([2, ["compose.yaml"]]);
    expect(stderr).toMatch(message);
  });

  it("asks for a route that the code has, and accepts a service that does not know it", async () => {
    const code =
      "// app.get('/orders', list)\nrequire('node:http').createServer((_, r) => r.writeHead(404).end()).listen(3000);";
    const { workload, paths } = await init({ ...PROJECTS.visits, "server.js": code });
    expect(workload).toMatchObject([{ steps: [{ request: "GET /orders" }] }]);
    const [loaded] = await loadFile(paths[0]!);
    expect((await runScenario(loaded!, { seed: "1" })).result.outcome).toBe("holds");
  });

  it("writes a deployment that fails until the service shuts down gracefully", async () => {
    const slow =
      "const server = require('node:http').createServer((_, r) => setTimeout(() => r.end(), 400)).listen(3000);\n";
    const graceful = `${slow}process.on("SIGTERM", () => setTimeout(() => server.close(), 3000));`;
    for (const [code, outcome] of [
      [slow, "violated"],
      [graceful, "holds"],
    ] as const)
      expect(await outcomeOf((await init({ ...PROJECTS.visits, "server.js": code }, ["--deploy"])).paths[1]!)).toBe(
        outcome,
      );
  });
});

it("init finds the start file of a project without a Compose file", async () => {
  const project = {
    "src/app.js": PROJECTS.visits["server.js"],
    "package.json": '{ "scripts": { "start": "node src/app" }, "dependencies": { "ioredis": "5" } }',
  };
  const { nodes, paths, folder } = await init(project, ["--no-boot"]);
  expect(nodes["app"]).toMatchObject({ run: "../src/app.js", after: ["redis"] });
  expect(await outcomeOf(paths[0]!)).toBe("holds");
  expect(readFileSync(join(folder, "test/shop.sim.test.mjs"), "utf8")).toContain('"scenarios/shop.yaml"');
});

it.each([
  ["$A ${A}b", "1 1b"],
  ["${EMPTY:-x} ${EMPTY-x} ${NONE-x}", "x  x"],
  ["${A:+x} ${EMPTY:+x} ${EMPTY+x} ${NONE+x}", "x  x "],
  ["${A:?needed} ${NONE:-{a}} $$A $1 5$", "1 {a} $A $1 5$"],
])("interpolates %s as Compose does", (text, expected) => {
  const values: Record<string, string> = { A: "1", EMPTY: "" };
  expect(interpolate(text, (name) => values[name], expect.unreachable)).toBe(expected);
});
