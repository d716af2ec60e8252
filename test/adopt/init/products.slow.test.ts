// The layouts of products that people operate.
import { describe, expect, it } from "vitest";
import { followShellScript } from "../../../src/adopt/init/commands/follow.ts";
import { withRealNode } from "../../../src/adopt/init/real-node.ts";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { createInit, writeFiles } from "./run-init.ts";

const init = createInit();
const SERVER = 'require("node:http").createServer((_, r) => r.end("ok")).listen(3000);\n';
const compose = (keys: string): string =>
  `services:\n  cache: { image: redis }\n  web: { ${keys}, ports: ["3000"], environment: { REDIS_HOST: cache } }`;

describe("a command that cannot be followed", () => {
  it("leaves the stores, the variables and a line to fill in", async () => {
    const files = { "compose.yaml": compose("build: ."), Dockerfile: 'FROM node:26\nCMD ["supervisord"]' };
    const { nodes, text, stdout } = await init(files, []);
    expect(nodes).toMatchObject({ cache: { program: "redis" }, web: { env: { REDIS_HOST: "cache" } } });
    expect(text).toContain("run: ../FILL-IN.js # Fill in");
    expect(stdout).toMatch(/"supervisord" leads to no Node.js file[^]*Next, replace FILL-IN.js/);
  });

  it("leaves no demonstration beside a Compose file with only stores", async () => {
    const { nodes, stdout } = await init({ "compose.yaml": "services: { cache: { image: redis } }" }, []);
    expect(Object.keys(nodes)).toEqual(["cache", "app"]);
    expect(stdout).not.toContain("tickets");
  });

  it("is followed after the build that init names", async () => {
    const { stdout, folder } = await init(
      {
        "compose.yaml": compose("image: acme/shop"),
        Dockerfile:
          'FROM node AS make\nWORKDIR /src\nCOPY api .\nFROM node\nWORKDIR /srv\nCOPY --from=make /src/out .\nCMD ["./go.sh"]',
        "api/package.json": '{ "scripts": { "build": "make" } }',
      },
      [],
    );
    expect(stdout).toMatch(/go.sh does not exist before the build[^]*npm run build --prefix api/);
    writeFiles(folder, { "api/out/go.sh": "exec node main.js", "api/out/main.js": SERVER });
    expect((await faultlineInProcess(folder, ["init"])).stdout).toMatch(/in place of its draft[^]*web answers GET/);
  });
});

it("follows a Dockerfile into the project's own image", async () => {
  const { nodes } = await init({
    "compose.yaml": compose("build: docker, entrypoint: /keys.sh"),
    "docker/Dockerfile": "FROM acme/shop\nCOPY keys.sh /keys.sh",
    "docker/keys.sh": "sh /boot.sh",
    "docker/release.Dockerfile": "FROM node\nWORKDIR /srv\nCOPY . .\nCOPY docker/boot.sh /boot.sh",
    "docker/boot.sh": "cd api && node main.js",
    "api/main.js": SERVER,
  });
  expect(nodes["web"]).toMatchObject({ run: "../api/main.js" });
});

it("names a loader as the obstacle to an alias", async () => {
  const files = {
    "package.json": '{ "scripts": { "start": "node --loader ./hooks.js a.mjs" } }',
    "a.mjs": 'import "lib/b.js";',
  };
  expect((await init(files, [])).stdout).toMatch(/Next, list the alias lib .*jsconfig.json.*--loader .\/hooks.js/);
});

it("adds no migration beside a file that migrates", async () => {
  const { nodes } = await init(
    {
      "package.json": JSON.stringify({
        scripts: { start: "node prepare.js && node a.js" },
        dependencies: { knex: "3", pg: "8" },
      }),
      "knexfile.js": "",
      "seeds/users.js": "",
      "prepare.js": "knex.migrate.latest().then(() => knex.seed.run());",
      "a.js": SERVER,
    },
    ["--no-boot"],
  );
  expect(Object.keys(nodes)).toEqual(["db", "prepare", "app"]);
});

it("exports nothing from a function whose program is left out, and reports no built-in of the shell", () => {
  const script =
    "proxy() {\nread -ra HOSTS\nsquid &\nexport PROXY=a\n}\nproxy\nMODE=b\nexport MODE\nexport $(cat x)\nnode a.js";
  expect(followShellScript(script, { folder: "/shop" })).toEqual([
    { type: "skipped", text: "squid" },
    expect.objectContaining({ env: { MODE: "b" } }),
  ]);
});

it("says that a file which the start script generates is missing", async () => {
  const scripts = { start: "node settings.js > config.json && node a.js" };
  const { gaps } = await init({ "package.json": JSON.stringify({ scripts }), "settings.js": "", "a.js": SERVER }, [
    "--no-boot",
  ]);
  expect(gaps).toEqual([expect.stringContaining("the output of settings.js is not written to config.json")]);
});

it("takes no login from an example for a Redis that has none", async () => {
  const { nodes } = await init({
    "compose.yaml": compose("build: ."),
    Dockerfile: "FROM node\nCMD node server.js",
    "package.json": '{ "dependencies": { "dotenv": "16" } }',
    ".env.example": "REDIS_USERNAME=your-user\nREDIS_PASSWORD=your-password",
    "server.js": SERVER,
  });
  expect(nodes["web"]).toMatchObject({ env: { REDIS_USERNAME: "", REDIS_PASSWORD: "" } });
});

it("lets the stub for MailDev offer a login only if MailDev has a user", async () => {
  const { nodes } = await init({
    "compose.yaml":
      "services: { a: { image: maildev/maildev }, b: { image: maildev/maildev, command: --incoming-user x } }",
    "server.js": SERVER,
  });
  expect(nodes["a"]).toMatchObject({ config: { auth: false } });
  expect(nodes["b"]).not.toHaveProperty("config");
});

it("gives a command the names of the stores that it had found at localhost", () => {
  const variables = {
    DATABASE_URL: "postgres://localhost/a",
    REDIS_HOST: "127.0.0.1",
    REDIS_PORT: "6380",
    SELF: "http://localhost:80",
  };
  const node = { name: "app", variables, localhost: { 5432: "db", 6380: "cache:6379", 80: "app" } };
  const stack = { name: "shop", origin: "", nodes: [node], front: undefined, notes: [], gaps: [] };
  expect(withRealNode(stack, { node, what: "sharp" }, "/shop").nodes[0]?.env).toEqual({
    DATABASE_URL: "postgres://db:5432/a",
    REDIS_HOST: "cache",
    REDIS_PORT: "6379",
  });
});
