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
    ["ENV PORT=80\nCMD exec gunicorn --bind :$PORT app", ["sh", "-c", "exec gunicorn --bind :$PORT app"]],
    ['ENTRYPOINT ["tini", "--"]\nCMD ["poetry", "run", "gunicorn", "app"]', ["gunicorn", "app"]],
    ['CMD ["./wait-for-it.sh", "db:5432", "--", "gunicorn", "app"]', ["gunicorn", "app"]],
    ["CMD python collect.py && gunicorn app", ["sh", "-c", "python collect.py && gunicorn app"]],
    ['CMD ["gunicorn", "--password", "swordfish", "{name}"]', ["gunicorn", "--password", "not-a-secret", "{{name}}"]],
    ["CMD gunicorn app", ["sh", "-c", "gunicorn app"]],
    ['SHELL ["/bin/bash", "-ec"]\nENTRYPOINT gunicorn app', ["bash", "-ec", "gunicorn app"]],
    ['CMD ["gunicorn", \\\n  # a comment\n\n  "app"]', ["gunicorn", "app"]],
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

  it("migrates at each start, as its container does", async () => {
    const { nodes } = await initPython("CMD python manage.py migrate && gunicorn app");
    expect(Object.keys(nodes)).toEqual(["web", "db"]);
    expect(nodes["web"]).toHaveProperty("command", ["sh", "-c", "python manage.py migrate && gunicorn app"]);
  });

  it.each([
    ["#!/bin/sh\ngunicorn app\n", ["sh", "/app/start", "x"]],
    ["#!/bin/bash -e\nexec gunicorn app\n", ["bash", "-e", "/app/start", "x"]],
    ["#!/usr/bin/env -S bash -e -u\nexec gunicorn app\n", ["bash", "-e", "-u", "/app/start", "x"]],
  ])("starts the script %j as Linux does", async (start, command) => {
    const { nodes } = await initPython('CMD ["/code/start", "x"]', { start });
    expect(nodes["web"]).toHaveProperty("command", command);
  });

  it.each([
    ["STOPSIGNAL SIGINT", "", "SIGINT"],
    ["STOPSIGNAL SIGINT", ", stop_signal: SIGQUIT", "SIGQUIT"],
    ["STOPSIGNAL SIGINT", ", stop_signal: SIGTERM", undefined],
  ])("is stopped with the signal of %s%s", async (line, keys, signal) => {
    const { nodes, gaps } = await initPython(`${line}\nCMD ["gunicorn"]`, { "compose.yaml": compose(keys) });
    expect((nodes["web"] as { config?: { stopSignal?: string } }).config?.stopSignal).toBe(signal);
    expect(gaps).toEqual([]);
  });

  it("gets the secrets of Compose, and a line for what Compose does otherwise", async () => {
    const keys = `, secrets: [key, token], post_start: [{ command: warm }], command: 'gunicorn --filter "a|b"; echo done'`;
    const { nodes, gaps } = await initPython("", {
      "compose.yaml": compose(keys, "secrets: { key: { file: key.txt }, token: { environment: TOKEN } }"),
      "key.txt": "",
    });
    expect(nodes["web"]).toMatchObject({
      command: ["gunicorn", "--filter", "a|b"],
      files: { "/run/secrets/key": "../key.txt" },
    });
    expect(gaps).toEqual([
      expect.stringContaining("Compose starts no shell, so its command ends"),
      "web: no file of the project has the content of /run/secrets/token; supply one under files.",
      'web: "post_start" is not simulated.',
    ]);
  });

  it("names each instruction that it lacks, without the values in it", async () => {
    const { gaps } = await initPython(
      [
        "RUN apt-get update && apt-get install -y curl && rm -rf /var/lib/apt/lists/*",
        "RUN pip install -r requirements.txt && mkdir /data",
        "RUN curl https://ann:swordfish@example.com/a",
        "ADD https://example.com/tool /bin/tool",
        "COPY --from=busybox /bin/sh /bin/",
        "LABEL a=b",
        "USER app",
        'CMD ["gunicorn"]',
      ].join("\n"),
    );
    expect(gaps.map((gap) => gap.replace(/^web: Dockerfile:(\d+) is not taken over:/, "$1"))).toEqual([
      "4 RUN apt-get update",
      "6 RUN curl …",
      "7 ADD from a URL",
      "8 COPY from busybox",
      "10 USER app",
    ]);
  });

  it.each([
    [
      'RUN CGO_ENABLED=0 go build -tags pg -ldflags "-s -w" -o /out/shop .',
      'CGO_ENABLED=0 go build -tags pg -ldflags "-s -w" -o shop .',
    ],
    ["RUN go build -o /out/shop cmd/api/main.go", "go build -o shop cmd/api/main.go"],
    ["RUN cd cmd/api && go build -o /out/shop", "(cd cmd/api && go build -o ../../shop)"],
    [
      "WORKDIR cmd/api\nRUN --mount=type=cache,target=/c go build -o=/out/shop .",
      "(cd cmd/api && go build -o ../../shop .)",
    ],
    ["RUN go build -o /out/shop example.test/shop/cmd/api", "go build -o shop example.test/shop/cmd/api"],
    [
      'RUN V=$(git describe) && go build -ldflags "-X main.v=$V" -o /out/shop',
      'go build -ldflags "-X main.v=$(git describe)" -o shop',
    ],
    ["RUN cargo build --release --features pg", "cargo build --release --features pg"],
  ])("repeats the build of %s", async (lines, build) => {
    const Dockerfile = `FROM golang AS b\nWORKDIR /src\nCOPY . .\n${lines}\nFROM scratch\nCOPY --from=b /out/shop /\nCMD ["/shop"]`;
    const { stdout, gaps } = await init(
      { Dockerfile, [lines.includes("cargo") ? "Cargo.toml" : "go.mod"]: "", "cmd/api/main.go": "" },
      [],
    );
    expect(stdout).toContain(`\n  ${build}\n`);
    expect(gaps).toEqual([]);
  });

  it.each([
    [
      "RUN pip install --no-cache-dir -r requirements/production.txt shop-server",
      "-r requirements/production.txt shop-server",
    ],
    [
      "COPY requirements /r\nRUN pip wheel --no-deps --wheel-dir /w -r /r/production.txt\nRUN pip install /w/*",
      "-r requirements/production.txt",
    ],
    ["", "-r requirements/production.txt"],
  ])("repeats the installation of %j", async (lines, args) => {
    const { stdout } = await init(
      { Dockerfile: `${PYTHON}${lines}\nCMD ["shop-server"]`, "requirements/production.txt": "" },
      [],
    );
    expect(stdout).toContain(`  python3 -m venv .venv\n  .venv/bin/pip install ${args}\n  npx faultline init\n`);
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
      Dockerfile:
        'FROM golang AS build\nRUN go build -o /server ./cmd/api\nFROM scratch\nCOPY --from=build /server /\nCMD ["/server"]',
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
    expect(workflow).toContain(`- run: npm install --no-save --allow-git=root --prefix . "${resolved}"\n`);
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
      "web: Dockerfile:4 is not taken over: RUN sed -i s/a/b/ /etc/a.json",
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
