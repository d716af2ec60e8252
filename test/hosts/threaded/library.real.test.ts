// The C library against the real kernel: small programs must print the same under both.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { LAUNCH, listCompilerArguments, THREADED } from "../../../src/hosts/native-build.ts";
import { ServerBench } from "../../../src/hosts/threaded/bench.ts";
import { findInstallation } from "../../../src/hosts/installation.ts";
import { RootFolder } from "../../../src/hosts/threaded/root-folder.ts";
import type { Software } from "../../../src/hosts/threaded/server-kind.ts";
import { nameSystemCall } from "../../../src/hosts/process/system-calls.ts";
import { nodeId } from "../../../src/ports/node.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "./installed.ts";
import { buildProbe } from "./probes.ts";

const folder = testFolder();

function simulate(software: Software, { args = [] as string[], bin = folder.path, stepMs = 0 } = {}): string {
  const id = nodeId("probe");
  const root = new RootFolder(findInstallation(software, bin));
  try {
    const forkServers = new Map([[id, root.startForkServer({ args })]]);
    const options = { forkServers, port: 0, wallMs: 1e12, cpuLimitMs: 10_000 };
    const bench = new ServerBench(options);
    const bootUs = bench.nowUs;
    Object.defineProperty(options, "wallMs", { get: () => 1e12 + (bench.nowUs > bootUs + 500_000 ? stepMs : 0) });
    expect(bench.awaitExit(id), bench.readLog(id)).toBe(0);
    return bench.readLog(id);
  } finally {
    root.close();
  }
}

describe.runIf(IS_SUPPORTED)("the library for servers with threads", () => {
  it.each([THREADED, LAUNCH])("compiles $folder without a warning", (build) => {
    const flags = [...listCompilerArguments(build, join(folder.path, "built")), "-Werror"];
    expect(spawnSync("cc", flags, { encoding: "utf8" })).toMatchObject({ status: 0, stderr: "" });
  });

  it.each(["threads", "time", "signals", "sockets", "files"])("behaves as Linux does for %s", (name) => {
    const software = buildProbe(name, folder.path);
    const cwd = join(folder.path, `real-${name}`);
    mkdirSync(cwd);
    const real = execFileSync(join(folder.path, "bin", name), { cwd, encoding: "utf8" });
    expect(real).toMatch(/^(ok .*\n)+$/);
    expect(simulate(software)).toBe(real);
  });

  it("gives a server a root of its own, with sorted folders", () => {
    expect(simulate(buildProbe("files", folder.path), { args: ["simulated"] })).toMatch(/^(ok .*\n){10}$/);
  });

  it("loads a server with libraries of its own from below a folder that only its owner can enter", () => {
    const base = join(folder.path, "private/server");
    mkdirSync(join(folder.path, "private"), { mode: 0o700 });
    mkdirSync(join(base, "lib"), { recursive: true });
    execFileSync("cc", ["-shared", "-xc", "-", "-o", join(base, "lib/libown.so")], { input: "int own;" });
    const flags = [`-L${base}/lib`, "-Wl,--no-as-needed,-rpath,$ORIGIN/../lib", "-lown"];
    expect(simulate(buildProbe("time", base, flags), { bin: base })).toMatch(/^(ok .*\n)+$/);
  });

  it("lets a wait until a time of the wall clock follow a step of that clock", () => {
    expect(simulate(buildProbe("wall-wait", folder.path), { stepMs: -2_000 })).toMatch(/^ok .*\n$/);
  });

  it("ends spins at the same virtual moments and addresses, and takes a counting loop for none", () => {
    const software = buildProbe("spins", folder.path);
    const outputs = new Set(Array.from({ length: 4 }, () => simulate(software)));
    expect([...outputs]).toEqual([expect.stringMatching(/^ok turn == 20\n/)]);
  });

  it("names system calls as the kernel's headers do", () => {
    const macros = execFileSync("cc", ["-E", "-dM", "-include", "sys/syscall.h", "-"], { input: "", encoding: "utf8" });
    const known = [...macros.matchAll(/__NR_(\w+) (\d+)/g)].filter(([, , number]) => Number(number) < 335);
    expect(known.map(([, , number]) => nameSystemCall(Number(number)))).toEqual(known.map(([, name]) => name));
    expect([nameSystemCall(435), nameSystemCall(400)]).toEqual(["clone3", "number 400"]);
  });

  it("numbers the launcher's refusal as the library does", () => {
    const reports = /enum report \{([^}]*)/
      .exec(readFileSync("native/core/core.h", "utf8"))![1]!
      .replace(/\/\*.*?\*\//g, "")
      .match(/\w+/g)!;
    expect(readFileSync("native/launch/launch.c", "utf8")).toContain(`#define REFUSED ${reports.indexOf("REFUSED")}\n`);
  });
});
