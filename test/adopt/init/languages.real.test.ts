// `init` and one incident on small services in Python, Go and Ruby. Only their requests are written by hand.
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { faultline, testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { writeFiles } from "./run-init.ts";

const root = testFolder().path;
const GO = process.env["GO"] ?? "go";
const GO_BUILD = 'CGO_ENABLED=0 go build "-ldflags=-s -w" -o server ./cmd/counter';
const PYTHON = "/usr/bin/python3";
const FAILURE = /\n✗ init could not start the service\.[^\n]*\n$/;

const works = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;

function copyFixture(language: string): string {
  const folder = join(root, language, "shop");
  cpSync(join(import.meta.dirname, "fixtures", language), folder, { recursive: true });
  return folder;
}

async function init(folder: string) {
  const { code, stdout } = await faultline(folder, ["init"]);
  expect(code).toBe(0);
  const scenario = parse(readFileSync(join(folder, "scenarios/shop.yaml"), "utf8")) as { nodes: object[] };
  return { stdout, scenario };
}

/** Replaces the request that `init` has guessed, and runs one incident. */
async function runRow(folder: string, { step, row }: { step: string; row: string }): Promise<void> {
  const path = join(folder, "scenarios/shop.yaml");
  const written = readFileSync(path, "utf8").replace(/^( +)- request: GET .*\n.*\n/m, `$1- ${step}\n`);
  expect(written).toContain(step);
  writeFileSync(path, written);
  const { code, stdout } = await faultline(folder, ["run", "--grep", row, "--quick", "--workers", "1", "--no-report"]);
  expect(stdout).toMatch(new RegExp(`✓ ${row}.* survived in 2 timings +[1-9]`));
  expect(code).toBe(0);
}

const readWorkflow = (folder: string): string => readFileSync(join(folder, ".github/workflows/faultline.yml"), "utf8");

describe.runIf(IS_SUPPORTED)("init", () => {
  it.runIf(works(PYTHON, "-c", "import gunicorn, psycopg2"))("sets up Python with PostgreSQL", async () => {
    const folder = copyFixture("python");
    // The packages of the machine stand in for those of pip, which writes such a script.
    execFileSync(PYTHON, ["-m", "venv", "--without-pip", "--system-site-packages", ".venv"], { cwd: folder });
    const script = `#!${folder}/.venv/bin/python3\nfrom gunicorn.app.wsgiapp import run\nrun()\n`;
    writeFiles(folder, { ".venv/bin/gunicorn": script });
    chmodSync(join(folder, ".venv/bin/gunicorn"), 0o755);

    const { stdout, scenario } = await init(folder);
    expect(stdout).toContain("✓ web answers GET /health with 200");
    expect(scenario).toMatchObject({
      nodes: [
        {
          name: "web",
          command: ["sh", "/app/deploy/entrypoint.sh", "gunicorn", "--bind", "0.0.0.0:8000", "shop.web:application"],
          after: ["db"],
          ready: { request: "GET /health" },
          env: { PYTHONPATH: "/app" },
        },
        { name: "db", program: "postgres" },
      ],
    });
    expect(readWorkflow(folder)).toContain("- run: .venv/bin/pip install -r requirements.txt");
    await runRow(folder, { step: "{ request: POST /orders, expect: 201 }", row: "db restarts" });
  });

  it.runIf(works(GO, "version"))("sets up Go with Redis, after the build that it names", async () => {
    const folder = copyFixture("go");
    const before = readdirSync(folder);
    const first = await init(folder);
    expect(first.stdout).toContain(`  ${GO_BUILD}\n  npx faultline init\n`);
    expect(first.stdout).toMatch(FAILURE);
    expect(readdirSync(folder).sort()).toEqual([...before, "scenarios"].sort());

    execFileSync(GO, ["build", "-buildvcs=false", "-o", "server", "./cmd/counter"], { cwd: folder });
    const { stdout, scenario } = await init(folder);
    expect(stdout).toContain("GET / gets 404 when its port opens, and 200 within 3 s of its start");
    expect(stdout).toContain("✓ api answers GET / with 200");
    expect(scenario.nodes[0]).toMatchObject({
      command: ["./server", "/etc/counter/key.txt"],
      ready: { request: "GET /" },
    });
    expect(readWorkflow(folder)).toContain(`- run: ${GO_BUILD}`);
    await runRow(folder, { step: "{ request: GET /visits, expect: 200 }", row: "cache restarts" });
  });

  it.runIf(works("ruby", "--version"))("sets up Ruby with Redis", async () => {
    const folder = copyFixture("ruby");
    const { stdout, scenario } = await init(folder);
    expect(stdout).toContain("✓ notes answers GET / with 200");
    expect(stdout).toMatch(/npm install --no-save --allow-git=root --prefix \. git\+URL\n {2}npx faultline run\n$/);
    expect(scenario.nodes[0]).toMatchObject({
      command: ["sh", "-c", "mkdir -p tmp/pids && bin/server $PORT"],
      ready: { exec: ["/bin/sh", "-c", "test -f tmp/pids/server.pid"] },
    });
    expect(["package.json", "test"].filter((name) => existsSync(join(folder, name)))).toEqual([]);
    expect(readWorkflow(folder)).toContain("FILL IN: install the runtime and the packages of notes");
    expect(readWorkflow(folder)).not.toContain("npm test");
    await runRow(folder, { step: "{ request: POST /notes, expect: 201 }", row: "redis restarts" });
  });

  it("runs an intricate start script as it is, with its names for Python and for itself", async () => {
    const folder = writeFiles(join(root, "script", "shop"), {
      Dockerfile: 'FROM python:3\nCOPY docker/start /usr/local/bin/\nEXPOSE 8000\nCMD ["start"]\n',
      "docker/start": "#!/bin/sh\nexec python -m http.server $(expr 7999 + 1)\n",
    });
    const { stdout, scenario } = await init(folder);
    expect(scenario.nodes).toMatchObject([{ command: ["sh", "/usr/local/bin/start"] }]);
    expect(stdout).toContain("✓ app answers GET / with 200");
  });

  const SERVE = 'FROM python:3\nWORKDIR /code\nCOPY . .\nEXPOSE 8000\nCMD ["/code/start"]\n';

  it("gives a script its wrappers, its other scripts and its folder, without the files of .dockerignore", async () => {
    const folder = writeFiles(join(root, "ignored", "shop"), {
      Dockerfile: SERVE,
      ".dockerignore": "private\n!private/shared\n",
      "private/local.py": "",
      "private/shared": "",
      start:
        "#!/bin/sh -e\ntest -f /code/private/shared\ntest ! -f /code/private/local.py\ntouch /code/started\nexec gosu app ./serve\n",
      serve: "#!/bin/sh\nexec poetry run python -m http.server 8000\n",
    });
    expect((await init(folder)).stdout).toContain("✓ app answers GET / with 200");
  });

  it("stops where a script with -e stops", async () => {
    const start = "#!/bin/bash -e\nfalse\nexec python3 -m http.server 8000\n";
    const { stdout } = await init(writeFiles(join(root, "failing", "shop"), { Dockerfile: SERVE, start }));
    expect(stdout).toContain("✗ app exits with code 1");
  });

  it("runs a Node.js service as a command after any refused call", async () => {
    const folder = writeFiles(join(root, "profiled", "shop"), {
      "package.json": '{ "name": "shop" }',
      "server.js": `try { new (require("inspector").Session)().connect(); } catch {}
        require("http").createServer((_, response) => response.end()).listen(3000);`,
    });
    const { stdout, scenario } = await init(folder);
    expect(scenario.nodes).toMatchObject([{ command: ["node", "server.js"] }]);
    expect(stdout).toContain("✓ app answers GET / with 200");
  });

  it("writes a client for a port that does not speak HTTP", async () => {
    const folder = writeFiles(join(root, "binary", "shop"), {
      "package.json": '{ "name": "shop" }',
      "server.js": `require("net").createServer((socket) => socket.on("error", () => {}).once("data", () => socket.destroy())).listen(1883);`,
    });
    const { stdout, scenario } = await init(folder);
    expect(stdout).toContain("! app: port 1883 does not speak HTTP");
    expect(stdout).not.toMatch(FAILURE);
    expect(scenario).toMatchObject({ workload: [{ run: "./shop-client.mjs" }] });
    const run = await faultline(folder, ["run", "--seed", "1", "--no-report"]);
    expect(run.code).toBe(0);
    expect(run.stdout + run.stderr).not.toContain("Skipped a file");
  });

  it("names the packages to install if Python misses a module", async () => {
    const folder = writeFiles(join(root, "unprepared", "shop"), {
      Dockerfile: 'FROM python:3\nWORKDIR /app\nCOPY . .\nEXPOSE 80\nCMD ["python", "app.py"]\n',
      "requirements.txt": "shop-framework\n",
      "app.py": "import shop_framework\n",
    });
    const { stdout } = await init(folder);
    expect(stdout).toContain("  python3 -m venv .venv\n  .venv/bin/pip install -r requirements.txt\n");
    expect(stdout).toMatch(FAILURE);
  });
});
