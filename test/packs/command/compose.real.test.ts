// The keys of Compose files, by their effects in a run.
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { findCatalog } from "../../../src/catalog/catalog.ts";
import { loadScenarioFile } from "../../../src/lab/scenario/load.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { copyPrograms, writeLayout } from "../../hosts/image/build-image.ts";

const top = fs.mkdtempSync(join(tmpdir(), "faultline-compose-"));
const TOOLS = "sh bash cat chmod chown getent id ln ls mkdir mv rm sleep stat touch".split(" ");
const AFTER_JOB = { job: { condition: "service_completed_successfully" } };

interface Project {
  /** Further keys of the Compose file, and of the scenario. */
  readonly file?: object;
  readonly scenario?: object;
  /** Real files with their modes. */
  readonly files?: Readonly<Record<string, number>>;
}

/** A service that runs a line of the shell. */
function shell(script: string, keys: object = {}): object {
  return { image: `${top}/oci:plain`, command: ["sh", "-c", script.replaceAll("$", "$$$$")], ...keys };
}

async function up(services: object, { file, scenario, files = {} }: Project = {}) {
  const folder = fs.mkdtempSync(join(top, "case-"));
  for (const [name, mode] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
    fs.writeFileSync(join(folder, name), "given\n");
    fs.chmodSync(join(folder, name), mode);
  }
  fs.writeFileSync(join(folder, "compose.yaml"), stringify({ name: "shop", services, ...file }));
  const path = join(folder, "stack.yaml");
  fs.writeFileSync(path, stringify({ compose: "compose.yaml", duration: "30s", ...scenario }));
  const [loaded] = await loadScenarioFile({ path, findCatalog, packageModule: () => import("../../../src/index.ts") });
  const { result, trace } = await runScenario(loaded!, { seed: "1", keepTrace: true });
  const printed = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout"
      ? { time: record.time, text: record.fields["text"] as string }
      : [],
  );
  return {
    outcome: result.outcome,
    report: JSON.stringify(result).replaceAll('\\"', '"'),
    lines: printed.map(({ text }) => text),
    timed: printed.map(({ time, text }) => `${Math.round(time / 1e6)} s ${text}`),
  };
}

describe.runIf(process.platform === "linux" && process.arch === "x64")("a Compose file", () => {
  beforeAll(() => {
    const base = [
      ...copyPrograms(TOOLS),
      { path: "etc/passwd", content: "root:x:0:0::/root:\ndb:x:70:70::/home/db:\n" },
      { path: "etc/group", content: "db:x:70:\nmail:x:8:\n" },
    ];
    const Healthcheck = { Test: ["CMD-SHELL", "[ -e /tried ] || { touch /tried; sleep 99; }"] };
    writeLayout(join(top, "oci"), {
      plain: { layers: [base] },
      site: { layers: [base, [{ path: "site/index", content: "page\n" }]], config: { Healthcheck } },
    });
  });
  afterAll(() => fs.rmSync(top, { recursive: true }));

  it("gives files their modes and owners", async () => {
    const keys = {
      volumes: ["./key:/key", "./conf:/conf"],
      configs: [{ source: "cookie", mode: "0400", uid: "999", gid: "7" }],
      tmpfs: "/scratch:mode=750,uid=70",
      group_add: ["mail", "44"],
    };
    const { lines } = await up(
      { a: shell("stat -c '%a %u:%g' /key /conf/run /cookie /scratch; id -G", keys) },
      { file: { configs: { cookie: { content: "x" } } }, files: { key: 0o400, "conf/run": 0o750 } },
    );
    expect(lines).toEqual(["400 0:0", "750 0:0", "400 999:7", "750 70:0", "0 8 44"]);
  });

  it("refuses every change of a read-only mount or root, but not of a mount within them", async () => {
    const refused = [
      "echo >> /conf/a",
      "echo > /conf/new",
      "rm /conf/a",
      "mv /conf/a /conf/b",
      "mkdir /conf/d",
      "touch /conf/a",
      "chmod 600 /conf/a",
      "chown 70 /conf/a",
      "mv /data/x /conf/x",
      "echo > /key",
      "echo > /etc/passwd",
      "mkdir /new",
    ];
    const allowed = "echo > /data/x && echo > /conf/inner/x && echo > /tmp/x && echo > /dev/shm/x && cat /conf/a";
    const script = [allowed, "[ -w /key ] || echo no", ...refused.map((line) => `(${line}) 2>&1`), "true"].join("\n");
    const volumes = ["./conf:/conf:ro", "./key:/key:ro", "/conf/inner", "/data"];
    const { lines } = await up(
      { a: shell(script, { volumes, tmpfs: "/tmp", read_only: true }) },
      { files: { key: 0o644, "conf/a": 0o644 } },
    );
    expect(lines).toEqual([
      "given",
      "no",
      ...refused.map((): unknown => expect.stringContaining("Read-only file system")),
    ]);
  });

  it("waits for stop_grace_period, unless the fault has its own grace", async () => {
    const slow = shell("trap 'sleep 20; echo $HOSTNAME flushed; exit' TERM; sleep 99 & wait", {
      stop_grace_period: "1m",
    });
    const faults = [
      { kind: "stop", node: "a", at: "1s" },
      { kind: "stop", node: "b", at: "1s", grace: "5s" },
    ];
    expect((await up({ a: slow, b: slow }, { scenario: { faults } })).timed).toEqual(["21 s a flushed"]);
  });

  it("ends an attempt of a health check at its timeout, also of the image's check", async () => {
    const healthcheck = { interval: "1s", timeout: "1s" };
    const { timed } = await up({
      db: shell("sleep 99", { image: `${top}/oci:site`, healthcheck }),
      app: shell("echo healthy", { depends_on: { db: { condition: "service_healthy" } } }),
    });
    expect(timed).toEqual(["3 s healthy"]);
  });

  it("stops restarting at the limit, and says so", async () => {
    const { lines, report } = await up({ a: shell("echo try; exit 1", { restart: "on-failure:2" }) });
    expect(lines).toEqual(["try", "try", "try"]);
    expect(report).toContain("a stayed down, because it reached its restart limit of 2.");
  });

  it.each([
    ["on-failure:1", "violated"],
    ["on-failure:9", "holds"],
  ])("judges a service with %s that restarts until its server is up", async (restart, outcome) => {
    const listen =
      'import socket, time; time.sleep(2); s = socket.create_server(("", 80)); c = s.accept(); time.sleep(99)';
    const nodes = [{ name: "db", command: ["python3", "-c", listen] }];
    const command = ["bash", "-c", "exec 3<> /dev/tcp/db/80 && sleep 99"];
    expect((await up({ app: shell("", { command, restart }) }, { scenario: { nodes } })).outcome).toBe(outcome);
  });

  it("waits for the end of a job that listens and is healthy before", async () => {
    const listen = 'import socket, time; s = socket.create_server(("", 9090)); time.sleep(3); print("migrated")';
    const nodes = [
      { name: "first", command: ["python3", "-c", listen], ready: { exit: true } },
      { name: "job", after: "first" },
    ];
    const { timed } = await up(
      {
        job: shell("sleep 3; echo seeded", { healthcheck: { test: "true", interval: "1s" } }),
        app: shell("echo started", { depends_on: AFTER_JOB }),
      },
      { scenario: { nodes } },
    );
    expect(timed).toEqual(["3 s migrated", "6 s seeded", "6 s started"]);
  });

  it("knows the project's name and those of its containers, and keeps the standard input open", async () => {
    const script =
      "for name in shop-db-1 db1 shop-db-2 db2; do set -- $(getent hosts $name); echo $1; done; echo $PROJECT; cat; echo end";
    const { lines } = await up({
      db: shell("sleep 99", { scale: 2 }),
      app: shell(script, { environment: { PROJECT: "${COMPOSE_PROJECT_NAME}" }, stdin_open: true }),
    });
    expect(lines).toEqual([lines[1], expect.stringMatching(/^10\./), lines[3], expect.stringMatching(/^10\./), "shop"]);
  });

  it("runs post_start with its user, folder and variables, before the node is healthy, and not after a kill", async () => {
    const hook = {
      command: ["sh", "-c", "sleep 2; echo $$(id -u) $$PWD $$HOME $$MODE >> /log"],
      user: "root",
      working_dir: "/etc",
      environment: ["MODE=hook"],
    };
    const keys = { user: "db", post_start: [hook], healthcheck: { test: "true", interval: "1s" } };
    const { timed } = await up(
      {
        db: shell("sleep 3; cat /log; sleep 99", keys),
        app: shell("echo started", { depends_on: { db: { condition: "service_healthy" } } }),
      },
      { scenario: { faults: [{ kind: "kill", node: "db", at: "5s", for: "1s" }] } },
    );
    expect(timed).toEqual(["2 s started", "3 s 0 /etc /root hook", "9 s 0 /etc /root hook"]);
  });

  it("is inconclusive if post_start fails", async () => {
    const { outcome, report } = await up({ db: shell("sleep 99", { post_start: [{ command: "cat /none" }] }) });
    expect(outcome).toBe("inconclusive");
    expect(report).toContain("A command after the start of db failed: cat /none exited with code 1.");
  });

  it("hands the files of a job on with their owners, also to a wiped node", async () => {
    const job =
      "cd /out; mkdir d; echo key > d/t; mv d/t d/key; chown 70 d/key; chmod 400 d/key; ln -s d/key link; rm /in/old";
    const { lines, outcome } = await up(
      {
        job: shell(job, { volumes: ["certs:/out", "./in:/in"] }),
        db: shell("echo $(stat -c '%a %u' /certs/d/key) $(cat /certs/link) $(ls /in); sleep 99", {
          user: "db",
          volumes: ["certs:/certs:ro", "./in:/in"],
          depends_on: AFTER_JOB,
        }),
      },
      {
        files: { "in/old": 0o644, "in/kept": 0o644 },
        scenario: { faults: [{ kind: "wipe", node: "db", at: "2s", for: "1s" }] },
      },
    );
    expect(lines).toEqual(["400 70 key kept", "400 70 key kept"]);
    expect(outcome).toBe("holds");
  });

  it("shares a volume that an image fills, and in which each node writes its own files", async () => {
    const script = "echo $HOSTNAME > /v/$HOSTNAME; sleep 1; echo $(cat /v/index /v/$HOSTNAME); sleep 99";
    const { lines, outcome } = await up({
      web: shell(script, { volumes: ["files:/v"], scale: 2 }),
      site: shell("sleep 99", { image: `${top}/oci:site`, volumes: ["files:/site"] }),
    });
    expect(lines.toSorted()).toEqual(["page web1", "page web2"]);
    expect(outcome).toBe("holds");
  });

  it.each([
    ["echo > /v/flag", "sleep 1; [ -e /w/flag ]", 'on "b" looks up /w/flag, and "a" has changed files/flag'],
    ["echo > /v/flag", "sleep 1; ls /w", 'on "b" lists /w, and "a" has changed files/flag'],
    ["mkdir /v/lock", "sleep 1; mkdir /w/lock", '"a" has changed files/lock'],
    ["sleep 1; echo >> /v/log", "cat /w/log", 'on "a" changes /v/log, and "b" reads files/log'],
  ])("is inconclusive if running services communicate by %s and %s", async (first, second, words) => {
    const { outcome, report } = await up({
      a: shell(`${first}; sleep 99`, { volumes: ["files:/v"] }),
      b: shell(`${second}; sleep 99`, { volumes: ["files:/w"] }),
    });
    expect(report).toContain(words);
    expect(outcome).toBe("inconclusive");
  });
});
