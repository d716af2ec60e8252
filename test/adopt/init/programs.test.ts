// The command nodes that `init` writes for a Dockerfile, without starting them. languages.real.test.ts starts such nodes.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { CAN_RUN_COMMANDS } from "../../../src/adopt/init/real-node.ts";
import { createInit, type Files } from "./run-init.ts";

const init = createInit();
const ELF = Buffer.from("\x7fELF\x02", "latin1");
const VENV = { ".venv/pyvenv.cfg": "", ".venv/bin/python": "", ".venv/bin/gunicorn": "", "requirements.txt": "" };
const PYTHON = "FROM python:3.12\nWORKDIR /code\nCOPY . .\n";

const compose = (keys = "", others = ""): string =>
  `services:\n  web: { build: ., ports: ["8000"]${keys} }\n  db: { image: postgres }\n${others}`;
const initPython = (lines: string, files: Files = {}) =>
  init({ ...VENV, "compose.yaml": compose(), Dockerfile: PYTHON + lines, ...files });

describe.runIf(CAN_RUN_COMMANDS)("a service in another language", () => {
  it.each([
    ['CMD ["/opt/venv/bin/gunicorn", "--chdir=/code/src", "app"]', ["gunicorn", "--chdir=/app/src", "app"]],
    ["ENV PORT=80\nCMD exec gunicorn --bind :$PORT app", ["gunicorn", "--bind", ":80", "app"]],
    ['ENTRYPOINT ["tini", "--"]\nCMD ["poetry", "run", "gunicorn", "app"]', ["gunicorn", "app"]],
    ["CMD ./wait-for-it.sh db:5432 -- gunicorn app", ["gunicorn", "app"]],
    ["CMD python collect.py && gunicorn app", ["sh", "-c", "python collect.py && exec gunicorn app"]],
    ['CMD ["gunicorn", "--password", "swordfish", "{name}"]', ["gunicorn", "--password", "not-a-secret", "{{name}}"]],
    // Only a shell knows what these do.
    ["CMD gunicorn $OPTIONS app", ["sh", "-c", "gunicorn $OPTIONS app"]],
    ["CMD gunicorn -w $(nproc) app", ["sh", "-c", "gunicorn -w $(nproc) app"]],
    ["CMD python jobs.py & gunicorn app", ["sh", "-c", "python jobs.py & gunicorn app"]],
    [
      "CMD until python migrate.py; do sleep 1; done; gunicorn app",
      ["sh", "-c", "until python migrate.py; do sleep 1; done; gunicorn app"],
    ],
  ])("gets its command from %s", async (lines, command) => {
    const { nodes } = await initPython(lines);
    expect(Object.keys(nodes)).toEqual(["web", "db"]);
    expect(nodes["web"]).toMatchObject({ command, env: { PATH: "/app/.venv/bin:/usr/local/bin:/usr/bin:/bin" } });
  });

  it("has its copied files at absolute paths, also without a WORKDIR", async () => {
    const { nodes } = await init({
      "compose.yaml": compose(", volumes: ['/etc/localtime:/etc/localtime', 'uploads:/srv/uploads']"),
      Dockerfile: 'FROM example/base\nCOPY *.py ./\nCOPY prod.ini /etc/shop/shop.ini\nCMD ["sh", "run"]',
      "a.py": "",
      "prod.ini": "",
    });
    expect(nodes["web"]).toHaveProperty("files", { "/a.py": "../a.py", "/etc/shop/shop.ini": "../prod.ini" });
    expect(nodes["web"]).toHaveProperty("config", { folder: "..", volumes: ["/srv/uploads"] });
  });

  it("runs a migration once for the services that share it", async () => {
    const { nodes, text } = await initPython("CMD python manage.py migrate && gunicorn app", {
      "compose.yaml": compose(", depends_on: [db]", "  admin: { build: . }\n"),
    });
    expect(Object.keys(nodes)).toEqual(["migrate", "web", "db", "admin"]);
    expect(nodes).toMatchObject({
      migrate: { after: ["db"] },
      web: { after: ["migrate"] },
      admin: { after: ["migrate"] },
    });
    expect(text).toContain("\nsnapshot: true");
  });

  it("keeps a migration on its own disk if it has no database server", async () => {
    const { nodes, text } = await initPython("CMD python manage.py migrate && gunicorn app", {
      "compose.yaml": "services: { web: { build: . } }",
    });
    expect(nodes).toMatchObject({ web: { command: ["sh", "-c", "python manage.py migrate && exec gunicorn app"] } });
    expect(text).not.toContain("snapshot");
  });

  it("finds a virtual environment above the folder of its image", async () => {
    const { nodes } = await init({
      ...VENV,
      "compose.yaml": "services: { web: { build: api } }",
      "api/Dockerfile": "FROM python\nWORKDIR /app\nCOPY . .\nCMD gunicorn app",
    });
    expect(nodes["web"]).toMatchObject({
      cwd: "../api",
      config: { folder: "../api", mounts: { "/venv": "../.venv" } },
    });
  });

  it.each([
    ["bin/server", "./bin/server"],
    ["target/release/server", "./target/release/server"],
    ["api", "./api"],
  ])("finds its compiled program as %s", async (path, word) => {
    const { nodes } = await init({
      "compose.yaml": compose(),
      Dockerfile: 'FROM golang AS build\nRUN go build -o /server ./cmd/api\nFROM scratch\nCMD ["/server"]',
      "go.mod": "",
      [path]: ELF,
    });
    expect(nodes["web"]).toMatchObject({ command: [word] });
  });

  it.each([
    ['CMD ["shop-server"]', { "requirements.txt": "" }, "  .venv/bin/pip install -r requirements.txt\n"],
    ['CMD ["./shop"]', { "Cargo.toml": "" }, "  cargo build --release\n"],
    ['CMD ["./shop"]', { "go.mod": "", shop: "a program for macOS" }, "  go build -o shop .\n"],
    ["CMD go run ./cmd/api", { "go.mod": "" }, "  go build -o api ./cmd/api\n"],
    ['CMD ["shop-server"]', {}, "Next, install shop-server, or name its folder in FAULTLINE_COMMANDS."],
    ["", {}, "Next, replace FILL-IN by that command"],
  ])("keeps everything else if the program of %s is missing beside %j", async (line, files, advice) => {
    const project = {
      "compose.yaml": compose(", environment: { A: b }"),
      Dockerfile: `FROM debian\n${line}`,
      ...files,
    };
    const { nodes, workload, stdout } = await init(project, []);
    expect(nodes).toMatchObject({ web: { env: { A: "b" } }, db: { program: "postgres" } });
    expect(workload).toMatchObject([{ target: "http://web:8000" }]);
    expect(stdout).toContain(advice);
    expect(stdout).toMatch(/\n✗ init could not start the service\..*\n$/);
    expect(stdout).not.toMatch(/package\.json|faultline\.yml|\.test\./);
  });

  it("gets its workflow beside a scenario that was repaired by hand, with the address of Faultline", async () => {
    const resolved = "git+https://git.example.com/faultline.git#1a2b3c";
    const { folder } = await init(
      {
        "compose.yaml": compose(),
        Dockerfile: "FROM debian",
        "scenarios/shop.yaml": "name: shop\n",
        "node_modules/.package-lock.json": JSON.stringify({ packages: { "node_modules/faultline": { resolved } } }),
      },
      [],
    );
    const workflow = readFileSync(join(folder, ".github/workflows/faultline.yml"), "utf8");
    expect(workflow).toContain(`- run: npm install --no-save --prefix . "${resolved}"\n`);
    expect(workflow).toContain("FILL IN: install the runtime and the packages of web");
  });

  it("names the config files that only its image has", async () => {
    const { nodes, gaps } = await initPython(
      "RUN sed -i s/a/b/ /etc/a.json\nCMD python a.py /etc/a.json -c=/etc/b.conf",
      {
        "a.json": "",
      },
    );
    expect(nodes["web"]).toHaveProperty("files", { "/etc/a.json": "../a.json" });
    expect(gaps).toEqual([
      "web: a.json stands in for /etc/a.json, which only its image has.",
      "web: only its image has /etc/b.conf; supply that file under files.",
      "web: the Dockerfile changes /etc/a.json with sed; name a changed copy under files.",
    ]);
  });

  it("is found in a Dockerfile alone, with the stores of its drivers and its health check", async () => {
    const { nodes, workload } = await init(
      {
        ...VENV,
        Dockerfile: `${PYTHON}HEALTHCHECK --interval=5s CMD wget -qO- localhost:5000/up || exit 1\nCMD gunicorn app`,
        "requirements.txt": "redis==5.0\n",
        ".env.example": "REDIS_URL=redis://localhost:6379/1\n",
      },
      ["--no-boot"],
    );
    expect(nodes).toMatchObject({
      redis: { program: "redis" },
      app: { after: ["redis"], ready: { request: "GET /up" }, env: { REDIS_URL: "redis://redis:6379/1" } },
    });
    expect(workload).toMatchObject([{ target: "http://app:5000" }]);
  });
});
