// `faultline shell`, through the real command.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { buildGuest } from "../packs/command/guests.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();
const MAIN = resolve("dist/cli/main.js");
const has = (program: string): boolean => spawnSync(program, ["--version"]).status === 0;
const shell = (...args: string[]) => faultline(folder.path, ["shell", ...args]);

const SCENARIO = `
name: three
duration: 6s
nodes:
  - { name: c, command: [./sleepers] }
  - { name: failing, command: [sh, -c, "echo early > note; sync; sleep 4; echo late > note; sleep 1; exit 1"] }
  - { name: js, run: ./counter.cjs }
  - { name: cache, program: redis }
faults: [{ kind: crash, node: c, at: 3s }]
`;

/** Types into a pseudo-terminal. Each step awaits a text, and then sends its keys. */
const TYPIST = `
import json, os, pty, sys
child, terminal = pty.fork()
if child == 0: os.execv(sys.argv[2], sys.argv[2:])
for awaited, keys in json.loads(sys.argv[1]):
    seen = b""
    while awaited.encode() not in seen: seen += os.read(terminal, 1)
    sys.stdout.buffer.write(seen)
    os.write(terminal, keys.encode())
sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
`;

describe.runIf(IS_SUPPORTED)("faultline shell", () => {
  let report = "";
  beforeAll(() => {
    buildGuest("sleepers", folder.path, ["-g"]);
    folder.write("counter.cjs", "exports.ticks = 0; setInterval(() => exports.ticks++, 100);");
    folder.write("three.yaml", SCENARIO);
    report = faultline(folder.path, ["run", "three.yaml"]).stdout;
  });

  it("is offered by a failure, and opens on its node just before it, in the same run", () => {
    expect(report).toMatch(/shell +(npx )?faultline shell reports\/three-1 --on failing --at 5\.00\ds/);
    const { code, stdout, stderr } = shell("reports/three-1", "-c", "cat note; exit 7");
    expect(stderr).toMatch(/^failing at 5\.00\d s .* the same as in the run/);
    expect(stdout).toBe("late\n");
    expect(code).toBe(7);
  });

  it("replays each of several moments, which a command at an earlier one does not change", () => {
    const moments = ["--at", "1s", "--at", "2s", "--at", "4.5s"];
    const { stdout } = shell("three.yaml", "--on", "failing", ...moments, "-c", "cat note; echo mine > note");
    expect(stdout).toBe("early\nearly\nlate\n");
  });

  it("boots a node that is down without its program, and lets time pass beyond the end of the run", () => {
    const { stdout, stderr } = shell("three.yaml", "--on", "c", "--at", "4s", "-c", "sleep 20; date +%S");
    expect(stderr).toContain("c is down");
    expect(stdout).toBe("24\n");
  });

  it("says that a module's own variables are out of reach", () => {
    const { code, stderr } = shell("three.yaml", "--on", "js", "--at", "1s", "-c", "leaseUntil");
    expect(stderr).toMatch(/leaseUntil is not defined\nOnly globals and the exports of modules are visible/);
    expect(code).toBe(1);
  });

  it("imports a main file that ends in a loop with await, and lets no time pass for it", () => {
    folder.write(
      "loop.mjs",
      "export let ticks = 0;\nfor (;;) await new Promise((go) => setTimeout(go, 100, ticks++));",
    );
    folder.write("loop.yaml", "nodes: [{ name: js, run: ./loop.mjs }]\nduration: 2s");
    const line = '(await import("./loop.mjs")).ticks';
    expect(shell("loop.yaml", "--on", "js", "--at", "1050ms", "-c", line).stdout).toBe("11\n");
  });

  it("evaluates lines in the process of a Node.js program", () => {
    const lines = [
      'const own = require("./counter.cjs")',
      "await new Promise((go) => setTimeout(go, 1000)); own.ticks",
    ];
    const { code, stdout } = shell(
      "three.yaml",
      "--on",
      "js",
      "--at",
      "1.05s",
      ...lines.flatMap((line) => ["-c", line]),
    );
    expect(stdout).toBe("undefined\n20\n");
    expect(code).toBe(0);
  });

  it.runIf(has("gdb"))("writes a core file with the frames of each thread", () => {
    expect(shell("three.yaml", "--on", "c", "--at", "2s", "--core", "core").stderr).toContain("2 threads");
    const commands = ["-batch", "-nx", "-ex", "thread apply all bt", "-ex", "print flushes", "sleepers", "core"];
    const { stdout } = spawnSync("gdb", commands, {
      cwd: folder.path,
      encoding: "utf8",
      env: { PATH: process.env["PATH"] },
    });
    expect(stdout).toMatch(/in flush_log .*sleepers\.c/);
    expect(stdout).toMatch(/in serve \(port=7000\)/);
    expect(stdout).toContain("= 3");
  });

  it.runIf(has("python3"))("obeys Ctrl-C and Ctrl-D in a terminal, and stops time while the user types", () => {
    const steps = [
      ["c 1.000 s $ ", "cat > typed\r"],
      ["typed\r", "a line\r"],
      ["a line\r", "\x04"],
      [" s $ ", 'cat typed; echo "wai"ting; cat\r'],
      ["waiting", "\x03"],
      [" s $ ", "exit 5\r"],
    ];
    const command = [process.execPath, MAIN, "shell", "three.yaml", "--on", "c", "--at", "1s"];
    const options = { cwd: folder.path, encoding: "utf8", timeout: 60_000 } as const;
    const { status, stdout } = spawnSync("python3", ["-c", TYPIST, JSON.stringify(steps), ...command], options);
    expect(stdout).toMatch(/a line\r\nwaiting[^]*c 1\.0\d0 s \$ $/);
    expect(status).toBe(5);
  });

  it("refuses a replay that differs from the stored run", () => {
    const path = join(folder.path, "reports/three-1/result.json");
    const stored = readFileSync(path, "utf8");
    writeFileSync(path, JSON.stringify({ ...(JSON.parse(stored) as object), seed: "2" }).replace("sleep 4", "sleep 3"));
    const { code, stderr } = shell("reports/three-1", "-c", "true");
    writeFileSync(path, stored);
    expect(stderr).toContain("differs from the stored run");
    expect(code).toBe(4);
  });

  it.each([
    [["--on", "cache"], "It runs a program that has no shell"],
    [["--on", "failin"], "Did you mean failing?"],
    [["--at", "5"], "with its unit"],
    [["--at", "1m"], "The run ends at 6.000 s"],
    [["--on", "js", "--core", "core"], "--core needs a node with command"],
  ])("refuses %j", (args, message) => {
    const { code, stderr } = shell("reports/three-1", ...args);
    expect(stderr).toContain(message);
    expect(code).toBe(2);
  });
});
