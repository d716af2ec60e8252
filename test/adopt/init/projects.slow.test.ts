import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { followShellScript } from "../../../src/adopt/init/commands/follow.ts";
import { findRole } from "../../../src/adopt/init/processes.ts";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { createInit, outcomeOf } from "./run-init.ts";
import { CAN_RUN_COMMANDS } from "../../../src/adopt/init/real-node.ts";

const init = createInit();
const NO_BOOT = ["--no-boot"];
const SERVER = 'require("node:http").createServer((_, r) => r.end("ok")).listen(3000);\n';
const manifest = (scripts: object, more: object = {}): string => JSON.stringify({ name: "shop", scripts, ...more });
const APP = { "server.js": SERVER, "package.json": manifest({ start: "node server.js" }) };
const BUILT = { ...APP, Dockerfile: 'FROM node:26\nWORKDIR /app\nCOPY . .\nCMD ["node", "server.js"]\n' };
const DB = "services:\n  db: { image: postgres }\n";

describe("the Compose file", () => {
  it("is found with its override, and the port is the one that the code has", async () => {
    const { nodes, workload } = await init(
      {
        ...APP,
        Dockerfile: 'FROM node:26 AS base\nCMD ["node", "worker.js"]\nFROM base\nENTRYPOINT ["node", "server.js"]\n',
        "compose.yaml": `services:
  db: { image: postgres, environment: { TZ: Europe/Berlin } }
  api: { build: ., ports: ["9464:9464", "80:3000"], environment: { A: base } }`,
        "compose.override.yml": "services: { api: { environment: { A: override } } }",
      },
      NO_BOOT,
    );
    expect(nodes["api"]).toEqual({ name: "api", run: "../server.js", env: { A: "override" } });
    expect(nodes["db"]).toMatchObject({ config: { settings: { timezone: "Europe/Berlin" } } });
    expect(workload).toMatchObject([{ target: "http://api:3000" }]);
  });

  it.each([
    ["docker-compose.postgres.yml", { "docker-compose.yml": "services: { db: { image: mysql } }" }],
    ["docker/dev/compose.yml", { "test/compose.yml": DB }],
  ])("may be %s, with the reason", async (path, others) => {
    const { stdout } = await init({ ...APP, ...others, [path]: DB }, NO_BOOT);
    expect(stdout).toContain(`– ${path} is read, because`);
  });

  it("gives the values of Compose's syntax, and leaves the others to their file", async () => {
    const { nodes, text } = await init({
      ...BUILT,
      "app.env": "COLOR=a#b\nHOST=db\nADDRESS=$HOST:80\nAPI_TOKEN=hunter2\nCOPY=x$API_TOKEN\n",
      "odd.env": "DEBUG\nA: 1\nODD_SECRET=swordfish\n",
      "compose.yaml": "services: { api: { build: ., env_file: [app.env, odd.env] } }",
    });
    const env = { COLOR: "a#b", ADDRESS: "db:80", COPY: "xnot-a-secret", A: "1", ODD_SECRET: "not-a-secret" };
    expect(nodes["api"]).toEqual({ name: "api", run: "../server.js", envFile: ["../app.env"], env });
    expect(text).not.toMatch(/hunter2|swordfish/);
  });

  it("takes the published image of the project for its code, and no other", async () => {
    const { nodes, gaps } = await init({
      ...APP,
      "worker.js": "",
      "compose.yaml": `services:
  admin: { image: adminer, ports: ["8080:8080"], depends_on: [store] }
  other: { image: acme/billing, ports: ["81:80"] }
  web: { image: "acme/shop:1", ports: ["80:3000"], environment: { DB_HOST: store }, depends_on: [store, cache] }
  jobs: { image: "acme/shop:1", command: node worker.js }
  store: { image: postgres }
  cache: { image: redis }`,
    });
    expect(Object.keys(nodes)).toEqual(["web", "jobs", "store", "cache"]);
    expect(nodes).toMatchObject({
      web: { run: "../server.js", env: { DB_HOST: "store" } },
      jobs: { run: "../worker.js" },
    });
    expect(gaps.map((gap) => gap.split(":")[0])).toEqual(["admin", "other"]);
  });

  it("leads the name and the port of a pooler to PostgreSQL", async () => {
    const { nodes, gaps } = await init({
      ...BUILT,
      "compose.yaml": `${DB}  pool: { image: edoburu/pgbouncer, environment: { DB_HOST: db } }
  api: { build: ., environment: { DATABASE_URL: "postgres://postgres@pool:6432/postgres" }, depends_on: [pool] }`,
    });
    expect(nodes).toMatchObject({
      db: { aliases: ["pool"] },
      api: { after: ["db"], env: { DATABASE_URL: "postgres://postgres@pool:5432/postgres" } },
    });
    expect(gaps).toEqual([expect.stringMatching(/^pool: a pooler is not simulated/)]);
  });

  it("aims the load at all services of one anchor, and not at another use of their file", async () => {
    const compose = `x-node: &node { build: . }
services:
  a: { <<: *node, ports: ["81:3000"], environment: { ID: a } }
  b: { <<: *node, ports: ["82:3000"], environment: { ID: b } }
  admin: { <<: *node, ports: ["83:3000"], environment: { ID: c, IS_ADMIN: "1" } }`;
    const { nodes, paths } = await init({ ...BUILT, "compose.yaml": compose });
    expect(nodes).toMatchObject({ a: { aliases: ["servers"] }, b: { aliases: ["servers"] } });
    expect(nodes["admin"]).not.toHaveProperty("aliases");
    expect(readFileSync(paths[0]!, "utf8")).toContain("target: http://servers:3000");
    expect(await outcomeOf(paths[0]!)).toBe("holds");
  });

  it("puts equal services behind one balancer", async () => {
    const compose = "services:\n  a: { build: . }\n  b: { build: . }\n  nginx: { image: nginx, depends_on: [a, b] }";
    const { nodes, paths } = await init({ ...BUILT, "compose.yaml": compose });
    expect(nodes).toMatchObject({ b: { aliases: ["servers"] }, nginx: { config: { to: "servers:3000" } } });
    expect(await outcomeOf(paths[0]!)).toBe("holds");
  });
});

describe("a service beside its stores", () => {
  const project = {
    "package.json": APP["package.json"],
    "server.js": `require("node:http").createServer((_, response) => {
  const socket = require("node:net").connect(process.env.CACHE_PORT, "localhost").on("data", () => response.end());
  socket.write("PING\\r\\n");
}).listen(process.env.PORT);`,
    ".env.example": "PORT=4000\nCACHE_PORT=6380\nJWT_SECRET=\n",
    "compose.yaml": "services:\n  cache: { image: redis, ports: ['6380:6379'] }",
  };

  it("has the variables of the example, and reaches them at localhost", async () => {
    const { nodes, stdout } = await init(project, []);
    expect(nodes["app"]).toMatchObject({
      envFile: ["../.env.example"],
      localhost: { 6380: "cache:6379" },
      after: ["cache"],
    });
    expect(nodes["app"]).toHaveProperty("env.JWT_SECRET", expect.stringMatching(/^not-a-secret.{20}$/));
    expect(stdout).toContain("✓ app answers GET / with 200\n");
  });

  it("is not taken for an unknown image beside them", async () => {
    const compose = `${DB}  pdf: { image: gotenberg/gotenberg, ports: ["3001:3000"] }`;
    expect(Object.keys((await init({ ...APP, "compose.yaml": compose })).nodes)).toEqual(["db", "app"]);
  });

  it("may have a .env that Compose would refuse, code in Latin-1, and a server on localhost", async () => {
    const server = Buffer.from(`// Müller\n${SERVER.replace("3000", '3000, "localhost"')}`, "latin1");
    const { nodes, stdout } = await init({ ...APP, "server.js": server, ".env": "A=x${y\nB=`1\n2 3`\nC=${A}z\n" }, []);
    expect(nodes["app"]).toMatchObject({ env: { C: "x${yz" } });
    expect(stdout).toContain("✓ app answers GET / with 200\n");
  });

  it("cannot lead localhost to a host that is not there", async () => {
    const scenario = "name: a\nnodes: [{ name: a, run: ./server.js, localhost: { 5432: db } }]\nduration: 1s";
    const { folder } = await init({ ...project, "own.yaml": scenario }, NO_BOOT);
    await expect(loadFile(join(folder, "own.yaml"))).rejects.toThrow('No node has the host name "db"');
  });
});

describe("commands", () => {
  it("are followed through a script that the image has at another path", async () => {
    const { nodes, paths } = await init({
      "server.js": SERVER,
      "migrate.js": "",
      "package.json": manifest({ migrate: "node migrate.js", serve: "node server.js" }),
      "docker/start.sh": "#!/bin/sh\nset -e\nnpm run migrate\nexec npm run serve\n",
      Dockerfile: 'FROM node:26\nWORKDIR /app\nCOPY . .\nCOPY docker/start.sh /usr/local/bin/\nCMD ["start.sh"]\n',
      "compose.yaml": "services: { api: { build: . } }",
    });
    expect(nodes).toEqual({
      migrate: { name: "migrate", run: "../migrate.js" },
      api: { name: "api", run: "../server.js", after: ["migrate"] },
    });
    expect(await outcomeOf(paths[0]!)).toBe("holds");
  });

  it.each([
    ['if [ "$MODE" = prod ]; then node a.js; else node b.js; fi', ["a.js"]],
    ['if [ -z "$MODE" ]\nthen\n node a.js\nelif [ "$MODE" != x ]; then node b.js\nelse node c.js\nfi', ["b.js"]],
    ["until nc -z db 5432; do sleep 1; done; node a.js > log 2>&1 # node b.js", ["a.js"]],
    ['[ -n "$NONE" ] && node a.js; node b.js || exit 1; node c.js', ["b.js", "c.js"]],
    ["if curl x; then node a.js; fi; exec node b.js; node c.js", ["skipped node a.js", "b.js"]],
    ['stop() {\n node a.js\n}\nFILE=b.js\nnode "$FILE" --mode ${MODE:-x}', ["b.js --mode prod"]],
    ['cat <<EOF > x\nnode a.js\nEOF\nexec "$@"', ["skipped cat", "given.js"]],
    ['cd "$(dirname "$0")/api" && gosu node dumb-init -- cross-env A=1 npx tsx watch a.ts', ["api/a.ts"]],
    ["./wait-for-it.sh db:5432 -- node a.js & node b.js; wait", ["a.js", "b.js"]],
    ["tsc && npm run build && nest start", ["dist/main.js"]],
  ])("of %j are found", (script, expected) => {
    const actions = followShellScript(script, { folder: "/p", variables: { MODE: "prod" } }, ["node", "given.js"]);
    const texts = actions.map((one) =>
      (one.type === "node" ? [one.file.slice(3), ...one.args] : Object.values(one)).join(" "),
    );
    expect(texts).toEqual(expected);
  });

  it.each([
    "npm start -w @shop/api",
    "npm --prefix apps/api run start",
    "yarn workspace @shop/api start",
    "pnpm --filter api start",
    "turbo run start --filter=@shop/api",
    "cd apps/api && npm start",
    undefined,
  ])("lead into a workspace by %s", async (start) => {
    const { nodes } = await init(
      {
        "package.json": manifest({ start }, { workspaces: ["apps/*"] }),
        "apps/admin/package.json": manifest({ start: "vite" }, { name: "@shop/admin" }),
        "apps/api/package.json": manifest(
          { start: "node ." },
          { name: "@shop/api", main: "out/main.js", dependencies: { koa: "2" } },
        ),
      },
      NO_BOOT,
    );
    expect(nodes["app"]).toMatchObject({ run: "../apps/api/out/main.js" });
  });

  it("that lead nowhere are named", async () => {
    const { gaps } = await init({ "package.json": manifest({ start: "sometool serve" }) }, []);
    expect(gaps).toEqual(['npm start leads to no Node.js file, but to "sometool serve".']);
  });
});

describe("migrations", () => {
  const withPackages = (names: readonly string[], scripts: object = {}, more: object = {}) => ({
    "server.js": SERVER,
    "compose.yaml": DB,
    "package.json": manifest(
      { start: "node server.js", ...scripts },
      { dependencies: Object.fromEntries(names.map((name) => [name, "1"])), ...more },
    ),
  });
  const tool = (path: string, ...args: string[]) => ({ run: `../node_modules/${path}`, args });

  it.each([
    [
      "Knex",
      { ...withPackages(["knex"]), "knexfile.js": "", "seeds/a.js": "" },
      {
        migrate: { ...tool("knex/bin/cli.js", "migrate:latest"), cwd: "..", after: ["db"] },
        seed: { args: ["seed:run"], after: ["migrate"] },
        app: { after: ["seed"] },
      },
    ],
    [
      "a script that only names its tool",
      {
        ...withPackages(["node-pg-migrate"], { migrate: "node-pg-migrate -m db" }),
        "node_modules/node-pg-migrate/package.json": '{ "bin": "migrate.js" }',
      },
      { migrate: { args: ["up", "-m", "db"] } },
    ],
    [
      "TypeORM",
      withPackages(["typeorm"], {
        typeorm: "typeorm-ts-node-esm",
        "migration:run": "npm run typeorm -- migration:run -d a.ts",
      }),
      { migrate: tool("typeorm/cli.js", "migration:run", "-d", "a.ts") },
    ],
    [
      "Sequelize",
      { ...withPackages(["sequelize-cli"]), ".sequelizerc": "" },
      { migrate: tool("sequelize-cli/lib/sequelize", "db:migrate") },
    ],
    [
      "Drizzle",
      {
        ...withPackages(["drizzle-orm"], { "db:migrate": "drizzle-kit migrate" }),
        "drizzle.config.ts": "out: './sql'",
        "sql/0.sql": "",
      },
      { db: { config: { init: "../sql" } } },
    ],
    [
      "Prisma",
      {
        ...withPackages(["@prisma/client"], {}, { prisma: { seed: "ts-node prisma/seed.ts" } }),
        "prisma/migrations/1/migration.sql": "",
        ".env": "DATABASE_URL=postgres://ann@localhost/blog?schema=app",
      },
      {
        db: {
          config: {
            user: "ann",
            database: "blog",
            init: [expect.stringContaining('CREATE SCHEMA "app"'), "../prisma/migrations"],
          },
        },
        seed: { run: "../prisma/seed.ts" },
      },
    ],
    ["plain SQL", { ...withPackages(["pg"]), "db/schema.sql": "" }, { db: { config: { init: "../db/schema.sql" } } }],
  ])("of %s run before the service", async (_, files, expected) => {
    const { nodes, gaps } = await init(files, NO_BOOT);
    expect(nodes).toMatchObject(expected);
    expect(gaps.filter((gap) => !gap.includes("does not exist"))).toEqual([]);
  });
});

describe("the first start", () => {
  it("corrects the port", async () => {
    const { workload, stdout } = await init({ ...APP, "server.js": SERVER.replace("3000", "40 * 100") }, []);
    expect(workload).toMatchObject([{ target: "http://app:4000" }]);
    expect(stdout).toMatch(/✓ app answers GET \/ with 200\n\nNext, see what each incident costs[^]*Then record/);
  });

  it.each([
    [
      { "package.json": manifest({ start: "node dist/main.js", build: "tsc" }) },
      /✗ dist\/main\.js does not exist\.\n\nNext, build the project:\n {2}npm run build/,
    ],
    [
      { "package.json": manifest({ start: "node server.js" }, { dependencies: { "not-there": "1" } }) },
      /Next, install the packages:\n {2}npm install\n/,
    ],
    [
      { "server.js": 'throw new Error("MAIL_FROM is required");' },
      /✗ app throws at server\.js:1[^]*Next, set MAIL_FROM under env of app/,
    ],
    [
      { "server.js": 'console.error("Missing: API_URL"); process.exit(1);' },
      /exits with code 1:\n +Missing: API_URL\n\nNext, set API_URL/,
    ],
    [{ "server.js": 'require("node:net").connect(27017);' }, /Next, add a node for port 27017/],
    [
      {
        "server.js": 'require("images").resize();',
        "node_modules/images/index.js": 'exports.resize = () => require("fast").run();',
        "node_modules/fast/index.js": 'module.exports = require("./fast.node");',
        "node_modules/fast/fast.node": "",
      },
      CAN_RUN_COMMANDS ? /it uses the native add-on fast, so it runs as a command/ : /✗ .*native add-on fast[^]*images/,
    ],
  ])("names the one next step for %j", async (files, message) => {
    const { code, stdout } = await init({ ...APP, ...files }, []);
    expect(stdout).toMatch(message);
    expect(code).toBe(0);
  });
});

describe("the other files", () => {
  it("add no package to a project that has some, and no TypeScript beside a tsconfig.json", async () => {
    const files = {
      ...APP,
      "tsconfig.json": "{}",
      "package.json": manifest({ start: "node server.js" }, { devDependencies: { "@types/node": "18" } }),
    };
    const { folder } = await init(files, NO_BOOT);
    const { devDependencies } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as {
      devDependencies: object;
    };
    expect(Object.keys(devDependencies)).toEqual(["@types/node"]);
    expect(readFileSync(join(folder, "test/shop.sim.test.mjs"), "utf8")).toContain('"faultline/node-test"');
    expect(["ts", "yaml"].map((type) => existsSync(join(folder, `faultline.config.${type}`)))).toEqual([false, true]);
  });

  it("include no test that the project's own runner would trip over, and no deployment", async () => {
    const { folder, paths } = await init(
      { ...APP, "package.json": manifest({ start: "node server.js", test: "jest" }) },
      NO_BOOT,
    );
    expect([existsSync(join(folder, "test")), paths.length]).toEqual([false, 1]);
  });
});

describe("an image that is more than a copy of the project", () => {
  it("has its files under their names there, also when its Dockerfile is in a folder", async () => {
    const { nodes, paths, folder } = await init(
      {
        ...APP,
        "server.js": `const { readFileSync } = require("node:fs");
require("node:assert").equal(readFileSync("config.yml") + require("./app.json") + readFileSync("/etc/shop/key"), "abc");\n${SERVER}`,
        "config.yml": "for development",
        "dev/build/config.yml": "a",
        "app.sample.json": '"b"',
        "dev/key.txt": "c",
        "dev/build/Dockerfile": `FROM node:26 AS build\nWORKDIR /src\nCOPY . .\nRUN npm ci && cp app.sample.json app.json
FROM node:26\nWORKDIR /app\nCOPY --from=build /src .\nCOPY dev/build/config.yml ./\nCMD ["node", "server.js"]`,
        "compose.yaml": 'services: { web: { image: acme/shop, volumes: ["./dev/key.txt:/etc/shop/key:ro"] } }',
      },
      NO_BOOT,
    );
    const files = { "app.json": "../app.sample.json", "config.yml": "../dev/build/config.yml" };
    expect(nodes["web"]).toMatchObject({ files: { ...files, "/etc/shop/key": "../dev/key.txt" } });
    expect(await outcomeOf(paths[0]!)).toBe("holds");
    rmSync(join(folder, "dev/key.txt"));
    await expect(loadFile(paths[0]!)).rejects.toThrow(/key\.txt not found/);
  });

  it.each([
    ["web", ["server.js"]],
    ["cron", ["worker.js"]],
    ["other", ["migrate.js", "server.js"]],
  ])("follows the functions and the case of its script for %s", (role, files) => {
    const script = `start() {\n  local file="$1"\n  exec node "$file"\n}\nfunction unused { node unused.js; }\nloop() { loop; }
main()\n{\n  case "$1" in w*b) ;;\n    work|cron) start worker.js ;;\n    *) node migrate.js ;;\n  esac\n  start server.js\n}\nmain "$@"\nnode late.js`;
    const actions = followShellScript(script, { folder: "/shop" }, [role]);
    expect(actions).toMatchObject(files.map((file) => ({ file: `/shop/${file}` })));
  });
});

it("does not take a service for a seed by the name of its project", () => {
  expect(findRole({ file: "/seed-shop/server.js", cwd: "/seed-shop", args: [] })).toBeUndefined();
  expect(findRole({ file: "/shop/seeds/index.js", cwd: "/shop", args: [] })).toBe("seed");
});

it("offers a Postman collection if the test script is a placeholder", async () => {
  const scripts = { start: "node server.js", test: 'echo "Error: no test specified" && exit 1' };
  const { stdout } = await init({ ...APP, "package.json": manifest(scripts), "a.postman_collection.json": "{}" }, []);
  expect(stdout).toContain("record -- npx newman run a.postman_collection.json");
});

describe("a worker", () => {
  const project = (job: string) => ({
    "package.json": manifest({ start: "node worker.js" }),
    "compose.yaml": 'services: { worker: { image: node, volumes: [".:/app"], working_dir: /app, command: npm start } }',
    "worker.js": `const job = async () => ${job};
setInterval(() => job().catch((error) => console.error("Job failed:", error.message)), 60_000);`,
  });

  it("gets all rules, and time for a job that runs each minute", async () => {
    const { text, gaps, stdout } = await init(project('console.log("0 errors")'), []);
    expect(text).toContain("checks:\n  - all\nduration: 3m #");
    expect(gaps).toEqual([]);
    expect(stdout).toContain("Next, see what each incident costs");
  });

  it("has the error shown that it catches", async () => {
    const { gaps } = await init(project("console.lgo()"), []);
    expect(gaps).toEqual(["worker prints an error without any fault: Job failed: console.lgo is not a function"]);
  });

  it("needs a node for an outside API before the search", async () => {
    const { stdout } = await init(project('fetch("http://bank.example")'), []);
    expect(stdout).toMatch(/"bank.example"[^]*Next, add a node for that host/);
  });
});
