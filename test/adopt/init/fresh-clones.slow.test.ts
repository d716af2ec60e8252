// Projects as they come out of git: without packages, without a build and without a .env.
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { createInit, writeFiles } from "./run-init.ts";

const init = createInit();
const NO_BOOT = ["--no-boot"];
const SERVER = 'require("node:http").createServer((_, r) => r.end("ok")).listen(3000);\n';
const WORKER = "setInterval(() => {}, 1000);\n";
const manifest = (scripts: object, more = {}) => JSON.stringify({ name: "shop", scripts, ...more });
const dockerfile = (file: string) => `FROM node:26\nWORKDIR /app\nCOPY . .\nCMD ["node", "${file}"]\n`;
const APP = { "server.js": SERVER, "package.json": manifest({ start: "node server.js" }) };
const BUILT = { ...APP, Dockerfile: dockerfile("server.js") };
const REDIS = "services:\n  cache: { image: redis }\n";

describe("a project that is not built", () => {
  const part = (name: string) => ({
    [`${name}/package.json`]: manifest({ build: "tsc" }, { dependencies: { absent: "1" } }),
    [`${name}/Dockerfile`]: dockerfile("dist/main.js"),
  });

  it("gets the commands for all its packages at once, also in its workflow", async () => {
    const compose = `${REDIS}  api: { build: api }\n  jobs: { build: jobs }\n`;
    const files = { ...part("api"), ...part("jobs"), "jobs/yarn.lock": "", "compose.yaml": compose };
    const { stdout, folder } = await init(files, ["--from", "compose.yaml"]);
    expect(stdout.split("Next, install the packages:\n")[1]!.trim().split("\n  ")).toEqual([
      "npm install --prefix api",
      "yarn --cwd jobs install",
      "npm run build --prefix api",
      "yarn --cwd jobs run build",
      "npx faultline init --from compose.yaml\n\n✗ init could not start the service.",
    ]);
    const workflow = readFileSync(join(folder, ".github/workflows/faultline.yml"), "utf8");
    expect(workflow).toMatch(/npm install --prefix api[^]*npm run build --prefix api[^]*npx faultline run/);
  });

  it.each([
    ["replaces its draft after the build", "", "http://app:4000"],
    ["keeps a draft that was edited", "seed: 7\n", "http://app:3000"],
  ])("%s", async (_, edit, target) => {
    const scripts = { start: "node dist/main.js", build: "tsc" };
    const { folder, paths } = await init({ "package.json": manifest(scripts, { dependencies: {} }) }, []);
    writeFiles(folder, { "dist/main.js": SERVER.replace("3000", "40 * 100") });
    appendFileSync(paths[0]!, edit);
    await faultlineInProcess(folder, ["init"]);
    expect(readFileSync(paths[0]!, "utf8").includes("target: http://app:4000")).toBe(target.endsWith("4000"));
  });

  it.each(["COPY svc/server.ts ./svc/", "COPY svc ./svc", "COPY . ."])(
    "has the path of a build after %s",
    async (copy) => {
      const { nodes, stdout } = await init(
        {
          "svc/package.json": manifest({}),
          "svc/tsconfig.json": "{}",
          "svc/server.ts": SERVER,
          Dockerfile: `FROM node:26\nWORKDIR /app\nCOPY svc/package*.json ./\n${copy}\nCMD ["node", "svc/dist/server.js"]\n`,
          "compose.yaml": `${REDIS}  api: { build: . }\n`,
        },
        [],
      );
      expect(nodes["api"]).toMatchObject({ run: "../svc/dist/server.js" });
      expect(stdout).toContain("Next, build the project:\n  npx tsc --project svc\n");
    },
  );

  it("is not told to build if it has no build", async () => {
    const { stdout } = await init({ "package.json": manifest({ start: "node gone.js" }) }, []);
    expect(stdout).toContain("✗ gone.js does not exist.\n\nNext, create that file, for which no build was found");
  });
});

describe("a project without a .env", () => {
  it.each(["", "<host>", "your_redis_host"])("gets the store's address for REDIS_HOST=%s", async (blank) => {
    const example = `REDIS_HOST=${blank}\nREDIS_PORT=${blank}\nMAIL_HOST=\n`;
    const { nodes } = await init({ ...APP, "compose.yaml": REDIS, ".env.example": example }, NO_BOOT);
    expect(nodes["app"]).toMatchObject({ env: { REDIS_HOST: "cache", REDIS_PORT: "6379" } });
    expect(nodes["app"]).not.toHaveProperty("env.MAIL_HOST");
  });

  it("gets the addresses that its code reads in place of a missing env_file", async () => {
    const compose = "services:\n  db: { image: mongo }\n  api: { build: ., env_file: .env }\n";
    const code = `process.env.MONGO_CONNECTION;\n${SERVER}`;
    const { nodes } = await init({ ...BUILT, "server.js": code, "compose.yaml": compose }, NO_BOOT);
    expect(nodes["api"]).toHaveProperty("env", { MONGO_CONNECTION: "mongodb://db:27017/test" });
  });

  it("keeps the variables of a container that expects no such file", async () => {
    const code = `process.env.REDIS_HOST;\n${SERVER}`;
    const { nodes } = await init({ ...BUILT, "server.js": code, "compose.yaml": `${REDIS}  api: { build: . }\n` });
    expect(nodes["api"]).not.toHaveProperty("env");
  });

  it("keeps an empty URL beside a host", async () => {
    const example = "REDIS_URL=\nREDIS_HOST=localhost\n";
    const { nodes } = await init({ ...APP, "compose.yaml": REDIS, ".env.example": example }, NO_BOOT);
    expect(nodes["app"]).toHaveProperty("env", { PORT: "3000" });
  });
});

describe("the processes", () => {
  it("include a worker that has its own script, once", async () => {
    const scripts = {
      start: "node server.js",
      "dev:worker": "nodemon src/worker.js",
      "start:worker": "node worker.js",
      "test:worker": "node check.js",
    };
    const files = { ...APP, "package.json": manifest(scripts), "worker.js": WORKER, "compose.yaml": REDIS };
    const { nodes, stdout } = await init(files, NO_BOOT);
    expect(Object.keys(nodes)).toEqual(["cache", "app", "worker"]);
    expect(nodes["worker"]).toMatchObject({ run: "../worker.js", env: { REDIS_HOST: "cache" } });
    expect(stdout).toContain("The script start:worker runs beside the service");
  });

  it("of a Compose file stay as they are, and a worker that it lacks is named", async () => {
    const scripts = { start: "node server.js", "worker:mail": "node worker.js" };
    const compose = `${REDIS}  api: { build: . }\n`;
    const { nodes, gaps } = await init({ ...BUILT, "package.json": manifest(scripts), "compose.yaml": compose });
    expect(Object.keys(nodes)).toEqual(["cache", "api"]);
    expect(gaps).toEqual([expect.stringMatching(/^No service runs the workers of worker:mail\./)]);
  });

  it("of one command have the server as the service, in any order", async () => {
    const scripts = { start: "run-p web jobs", web: "node server.js", jobs: "node queue.js" };
    const { nodes, stdout } = await init({ ...APP, "package.json": manifest(scripts), "queue.js": WORKER }, []);
    expect(nodes).toMatchObject({ app: { run: "../server.js" }, queue: { run: "../queue.js" } });
    expect(stdout).toContain("✓ app answers GET / with 200");
  });

  it("keep their time for a stop, and name the outside APIs that have no node", async () => {
    const env =
      "{ PAY_URL: 'https://pay.example/v1', SELF_URL: 'http://api:3000', CORS_ORIGIN: 'https://shop.example' }";
    const compose = `${REDIS}  api: { build: ., stop_grace_period: 1m30s, environment: ${env} }\n`;
    const { nodes, gaps } = await init({ ...BUILT, "compose.yaml": compose });
    expect(nodes["api"]).toMatchObject({ stopGrace: "90s" });
    expect(gaps).toEqual([expect.stringMatching(/^PAY_URL names pay\.example, which has no node/)]);
  });

  it("come from the file for development if the usual one has no store", async () => {
    const files = {
      "docker-compose.yml": "services:\n  web: { image: someone/web }\n",
      "docker-compose.dev.yml": `${REDIS}  api: { build: . }\n`,
    };
    const { nodes } = await init({ ...BUILT, ...files }, NO_BOOT);
    expect(Object.keys(nodes)).toEqual(["cache", "api"]);
  });
});

describe("the first request", () => {
  it("goes through the proxy that forwards, and not through one that serves files", async () => {
    const compose = `${REDIS}  site: { image: nginx, volumes: ["./html:/usr/share/nginx/html"], depends_on: [stats] }
  stats: { build: ., ports: ["1:3000"], command: node stats.js }
  orders: { build: ., expose: [3000] }
  gateway: { image: nginx, volumes: ["./nginx.conf:/etc/nginx/nginx.conf"] }
`;
    const config = "# proxy_pass http://stats:3000;\nlocation / { proxy_pass http://orders:3000; }\n";
    const { nodes, workload } = await init({
      ...BUILT,
      "stats.js": SERVER,
      "compose.yaml": compose,
      "nginx.conf": config,
    });
    expect(nodes["gateway"]).toMatchObject({ program: "load-balancer", config: { to: "orders:3000" } });
    expect(nodes["site"]).toBeUndefined();
    expect(workload).toMatchObject([{ target: "http://gateway" }]);
  });

  it("does not go to the admin page of a queue", async () => {
    const compose = `${REDIS}  bull-board: { build: ., ports: ["1:3000"] }\n  api: { build: ., expose: [3000] }\n`;
    const { workload } = await init({ ...BUILT, "compose.yaml": compose });
    expect(workload).toMatchObject([{ target: "http://api:3000" }]);
  });

  it("may get any success, and is said to be no real load", async () => {
    const { stdout } = await init({ ...APP, "server.js": SERVER.replace('r.end("ok")', "r.writeHead(201).end()") }, []);
    expect(stdout).toMatch(/✓ app answers GET \/ with 201\n\nNext, see what[^]*Add a few of yours to its steps/);
  });
});

describe("a start that fails", () => {
  it.each([
    ["require", { "server.js": 'require("./models/User");' }],
    ["import", { "server.js": 'import "./Models/user.js";', "package.json": manifest({}, { type: "module" }) }],
  ])("for the capital letters in a path of %s names the file", async (_, files) => {
    const compose = `${REDIS}  api: { build: ., restart: always, ports: ["1:3000"] }\n`;
    const { stdout } = await init({ ...BUILT, ...files, "models/user.js": "", "compose.yaml": compose }, []);
    expect(stdout).toContain("Next, spell the import like its file, models/user.js, because Linux");
  });

  it("ends although a supervisor would repeat it for minutes", async () => {
    const compose = `${REDIS}  api: { build: ., restart: always, ports: ["1:3000"] }\n  late: { build: ., command: node late.js }\n`;
    const files = { "server.js": 'throw new Error("broken");', "late.js": "setTimeout(() => {}, 20_000);" };
    const { stdout } = await init({ ...BUILT, ...files, "compose.yaml": compose }, []);
    expect(stdout).toMatch(/✓ late keeps running[^]*✗ api throws/);
  });

  it("is not called a success if a worker prints an error and exits with 0", async () => {
    const compose = `${REDIS}  api: { build: . }\n  jobs: { build: ., command: node jobs.js }\n`;
    const jobs = 'require("node:net").connect(6379).on("error", (error) => console.error(error.code));';
    const { stdout, gaps } = await init({ ...BUILT, "jobs.js": jobs, "compose.yaml": compose }, []);
    expect(gaps).toContain("jobs prints an error and exits without any fault: ECONNREFUSED");
    expect(stdout).not.toContain("✓ jobs");
  });
});
