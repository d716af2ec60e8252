// The server stays inside the simulation, leaves nothing behind, and is named in results.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sweepSource } from "../../../../src/cli/sweep-source.ts";
import { mergeSweeps } from "../../../../src/search/sweep/merge.ts";
import type { SweepResult } from "../../../../src/search/sweep/result.ts";
import { findCacheFolder } from "../../../../src/hosts/cache.ts";
import { findPostgres, POSTGRES } from "../../../../src/packs/stores/postgres/host/programs.ts";
import { faultline, testFolder } from "../../../e2e/run-cli.ts";
import { createScenario, runWithDatabase } from "./database.ts";

const folder = testFolder();
// Root runs the server as another user.
chmodSync(folder.path, 0o755);
const ENV = { XDG_CACHE_HOME: join(findCacheFolder(POSTGRES), "..") };
const write = (name: string, ...steps: string[]): string =>
  folder.write(`${name}.json`, JSON.stringify(createScenario({ steps })));

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Processes whose working directory lies in a folder. */
const listProcesses = (inside: string): string[] =>
  readdirSync("/proc").filter(
    (pid) => /^\d+$/.test(pid) && attempt(() => readlinkSync(`/proc/${pid}/cwd`))?.startsWith(inside) === true,
  );

const SOURCES = ["postgres/lockstep", "postgres/files", "disk/log", "disk/changes"].map((name) => `native/${name}.c`);

it("the library compiles without a warning", () => {
  const flags = ["-O2", "-Wall", "-Wextra", "-Werror", "-fsyntax-only", ...SOURCES];
  expect(spawnSync("cc", flags, { encoding: "utf8" })).toMatchObject({ status: 0, stderr: "" });
});

it("the server opens no connection, runs no command and listens on no port", async () => {
  let connections = 0;
  const own = createServer((socket) => (connections++, socket.destroy())).listen(0, "127.0.0.1");
  await once(own, "listening");
  const link = (host: string) => `a: SELECT dblink_connect('${host} port=${(own.address() as AddressInfo).port}')`;
  const steps = [
    "a: CREATE EXTENSION dblink",
    link("hostaddr=127.0.0.1"),
    link("host=localhost"),
    "a: COPY t TO PROGRAM 'true'",
    "a: ALTER SYSTEM SET listen_addresses = '127.0.0.1'",
    2_000,
    "b: SELECT '<' || current_setting('listen_addresses') || '>'",
  ];
  const { lines } = await runWithDatabase({
    steps,
    scenario: { faults: [{ kind: "restart", node: "db", at: "1s", down: "100ms" }] },
  });
  await new Promise((closed) => own.close(closed));
  expect([connections, lines.filter((line) => !line.includes("closed"))]).toEqual([
    0,
    ["a: 08001", "a: 08001", expect.stringMatching(/^a: \w{5}$/), "b: <>"],
  ]);
});

it.each(["SIGKILL", "SIGINT"] as const)(
  "nothing is left after %s during a statement that never ends",
  async (signal) => {
    const temporary = join(folder.path, signal);
    mkdirSync(temporary);
    chmodSync(temporary, 0o1777);
    // Ctrl-C takes effect between events.
    const scenario = signal === "SIGINT" ? { limits: { cpuPerEvent: "1500ms" } } : {};
    const mark = "EXECUTE format('COPY t TO %L', current_setting('data_directory') || '/busy')";
    const file = folder.write(
      `${signal}.json`,
      JSON.stringify(createScenario({ steps: [`a: DO $$ BEGIN ${mark}; LOOP END LOOP; END $$`], scenario })),
    );
    const child = spawn(process.execPath, [resolve("dist/cli/main.js"), "run", file, "--no-report"], {
      cwd: folder.path,
      env: { PATH: process.env["PATH"], TMPDIR: temporary, ...ENV },
      stdio: "ignore",
      detached: true,
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const ended = once(child, "exit");
    const waiting = { timeout: 40_000 };
    await vi.waitUntil(
      () => readdirSync(temporary).some((name) => existsSync(join(temporary, name, "data/busy"))),
      waiting,
    );
    expect(listProcesses(temporary).length).toBeGreaterThan(5);
    // As a terminal does, for the whole group.
    process.kill(-child.pid!, signal);
    await ended;
    await vi.waitFor(() => expect([listProcesses(temporary), readdirSync(temporary)]).toEqual([[], []]), waiting);
  },
);

it.each(["keeper", "postmaster", "backend"])("a sweep ends with an error if the machine kills the %s", async (name) => {
  const temporary = join(folder.path, name);
  mkdirSync(temporary);
  chmodSync(temporary, 0o1777);
  const mark = "EXECUTE format('COPY t TO %L', current_setting('data_directory') || '/busy')";
  const file = write(name, `a: DO $$ BEGIN ${mark}; LOOP END LOOP; END $$`);
  const child = spawn(
    process.execPath,
    [resolve("dist/cli/main.js"), "sweep", file, "--seeds", "1..2", "--workers", "1"],
    {
      cwd: folder.path,
      env: { PATH: process.env["PATH"], TMPDIR: temporary, ...ENV },
    },
  );
  onTestFinished(() => void child.kill("SIGKILL"));
  const ended = Promise.all([once(child, "exit"), text(child.stderr), text(child.stdout)]);
  const findBusy = () => readdirSync(temporary).find((one) => existsSync(join(temporary, one, "data/busy")));
  const server = join(temporary, await vi.waitUntil(findBusy, 40_000));
  const readStart = (pid: string): number => Number(readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[21]);
  const byAge = listProcesses(server).sort((a, b) => readStart(a) - readStart(b) || Number(a) - Number(b));
  process.kill(Number(byAge.at({ keeper: 0, postmaster: 1 }[name] ?? -1)), "SIGKILL");
  const [[code], errors] = await ended;
  expect([code, errors]).toEqual([70, expect.stringContaining("A real process of PostgreSQL was killed")]);
  await vi.waitFor(() => expect(listProcesses(temporary)).toEqual([]), 40_000);
});

it("later runs need no further descriptor", async () => {
  const count = async (): Promise<number> => {
    await runWithDatabase({
      steps: ["ab: BEGIN"],
      scenario: { faults: [{ kind: "kill", node: "db", at: "200ms", for: "100ms" }] },
    });
    return readdirSync("/proc/self/fd").length;
  };
  const first = await count();
  expect([await count(), await count()]).toEqual([first, first]);
});

describe("a machine that lacks something", () => {
  it("is told how to install the server", () => {
    const { code, stderr } = faultline(folder.path, ["run", write("missing"), "--no-report"], {
      FAULTLINE_POSTGRES: folder.path,
    });
    expect([code, stderr]).toEqual([2, expect.stringContaining("apt install postgresql")]);
    expect(faultline(folder.path, ["validate", "missing.json"], { FAULTLINE_POSTGRES: folder.path }).code).toBe(0);
  });

  it("never starts a server that ignores the library", () => {
    const bin = join(folder.path, "static");
    mkdirSync(bin);
    writeFileSync(join(bin, "initdb"), "");
    const source = folder.write(
      "static.c",
      'int puts(const char *); int main(void) { puts("postgres (PostgreSQL) 17.1"); }',
    );
    expect(spawnSync("cc", ["-static", "-o", join(bin, "postgres"), source], { cwd: folder.path }).status).toBe(0);
    const { code, stderr } = faultline(folder.path, ["run", write("static"), "--no-report"], {
      ...ENV,
      FAULTLINE_POSTGRES: bin,
    });
    expect([code, stderr]).toEqual([2, expect.stringContaining("does not load a preloaded library")]);
  });

  // Packing leaves the library in a checkout.
  it.skipIf(existsSync("dist/native"))("is told how to install a compiler", () => {
    const env = { PATH: "", XDG_CACHE_HOME: join(folder.path, "empty"), FAULTLINE_POSTGRES: findPostgres().bin };
    const { code, stderr } = faultline(folder.path, ["run", write("compiler"), "--no-report"], env);
    expect([code, stderr]).toEqual([2, expect.stringContaining("apt install gcc")]);
  });

  it("does not load code from a folder that others can write", () => {
    const open = join(folder.path, "open");
    mkdirSync(join(open, "faultline"), { recursive: true });
    chmodSync(join(open, "faultline"), 0o777);
    symlinkSync(open, join(open, `faultline-cache-${process.getuid!()}`));
    vi.stubEnv("XDG_CACHE_HOME", open).stubEnv("TMPDIR", open);
    try {
      expect(() => findCacheFolder(POSTGRES)).toThrow("a folder that only this user can write");
    } finally {
      vi.unstubAllEnvs();
    }
  });
});

it("two workers give a sweep that names the server's version, and another version is refused", async () => {
  const file = write("sweep", "ab: UPDATE t SET v = v + 1 RETURNING random()");
  const { code, stdout } = faultline(
    folder.path,
    ["sweep", file, "--seeds", "1..4", "--workers", "2", "--json", "--no-report"],
    ENV,
  );
  const result = JSON.parse(stdout) as SweepResult;
  const software = `PostgreSQL ${findPostgres().version}`;
  expect([code, result.plan.scenarios[0]?.software]).toEqual([0, software]);
  const other = JSON.parse(
    stdout.replaceAll(software, "PostgreSQL 9.6").replaceAll(file, join(folder.path, file)),
  ) as SweepResult;
  const parts = [result, other].map((one, i) => ({ file: `${i}.json`, result: one }));
  expect(() => mergeSweeps(parts)).toThrow(/MERGE_VERSION: The software .*\n.*got PostgreSQL 9\.6/);
  await expect(sweepSource(other.plan)).rejects.toThrow(`started with PostgreSQL 9.6; this machine has ${software}`);
});

it("a replay in another process is the same run, and warns of another version", async () => {
  const { result } = await runWithDatabase({ steps: ["ab: UPDATE t SET v = v + 1 RETURNING random(), now()"] });
  const text = JSON.stringify({ ...result, files: undefined }).replace(/PostgreSQL [\d.]+/, "PostgreSQL 9.6");
  const { code, stdout } = faultline(folder.path, ["replay", folder.write("result.json", text), "--no-report"], ENV);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/the same run[^]*! The stored run used PostgreSQL 9\.6/)]);
});
