import type { ChildProcess, SpawnOptionsWithoutStdio } from "node:child_process";
import { basename } from "node:path/posix";
import { PassThrough, Readable } from "node:stream";
import { invalidValue } from "./argument-errors.ts";
import { toFilePath } from "./border.ts";
import { toErrno } from "./linux.ts";
import type { NodeProcess, SpawnOptions } from "./node-process.ts";
import type { Shim, Shims } from "./shim.ts";

const SHELL = "/bin/sh";

/** `node:child_process` on a machine whose only program is Node.js. Any other start fails with `ENOENT`, and the run notes it. */
export function childProcesses(node: NodeProcess): Shims {
  const { env, timers } = node;
  /** True within a call that collects the output of a command, as a probe for a tool does. */
  let awaitsOutput = false;
  const collecting =
    (shim: Shim): Shim =>
    (...args) => {
      awaitsOutput = true;
      try {
        return shim(...args);
      } finally {
        awaitsOutput = false;
      }
    };
  const fail = (syscall: string, file: string, args: readonly string[]): Error => {
    const command = basename((file === SHELL && args[0] === "-c" ? args[1]?.trim().split(/\s/)[0] : file) ?? file);
    env.observer.point("spawn.failed", { command, awaitsOutput: awaitsOutput && !/^node(\.exe)?$/.test(command) });
    const facts = { errno: toErrno("ENOENT"), code: "ENOENT", syscall: `${syscall} ${file}`, path: file };
    return Object.assign(new Error(`${syscall} ${file} ENOENT`), { ...facts, spawnargs: args });
  };
  const failSync = ([file, args]: readonly unknown[]): Error =>
    fail("spawnSync", String(file), Array.isArray(args) ? args.map(String) : []);
  /** Calls Node's function, which ends in `ChildProcess.spawn`. For a `timeout` it would start a real timer. */
  const withOwnTimeout: Shim = (args, original) => {
    const given = args.find(isOptions);
    const child = original(...args.map((arg) => (isOptions(arg) ? toLinuxOptions(arg) : arg))) as ChildProcess;
    if (child.pid === undefined || !(Number(given?.timeout) > 0)) return child;
    const timer = env.timers.create("child timeout", () => void child.kill(given?.killSignal));
    timer.arm(Math.ceil(Number(given?.timeout)));
    return child.once("exit", () => timer.cancel());
  };
  const shims: Shims = {
    spawn: withOwnTimeout,
    exec: withOwnTimeout,
    execFile: withOwnTimeout,
    fork: withOwnTimeout,
    spawnSync: (args) => ({ error: failSync(args), ...NO_RESULT }),
    execFileSync: (args) => {
      throw Object.assign(failSync(args), NO_RESULT);
    },
    execSync: ([command]) => {
      throw Object.assign(failSync([SHELL, ["-c", command]]), NO_RESULT);
    },
    "ChildProcess.spawn": ([options], _original, self) => {
      const child = self as ChildProcess;
      const { file, args = [], serialization } = options as SpawnOptions;
      if (![undefined, "json", "advanced"].includes(serialization))
        throw invalidValue("options.serialization", serialization, "must be one of: undefined, 'json', 'advanced'");
      equip(child, options as SpawnOptions);
      if (node.startChild(child, options as SpawnOptions)) return 0;
      const error = fail("spawn", file, args.slice(1));
      process.nextTick(() => {
        child.stdin?.destroy();
        timers.soon(() => child.emit("close", child.exitCode, null));
        Object.assign(child, { exitCode: toErrno("ENOENT") }).emit("error", error);
      });
      return toErrno("ENOENT");
    },
  };
  return Object.fromEntries(
    Object.entries(shims).map(([name, shim]) => [
      `node:child_process.${name}`,
      /^exec|Sync$/.test(name) ? collecting(shim) : shim,
    ]),
  );
}

function isOptions(arg: unknown): arg is SpawnOptionsWithoutStdio {
  return typeof arg === "object" && arg !== null && !Array.isArray(arg) && !(arg instanceof URL);
}

/** Node.js would choose the shell of the host, and read a URL as the host does. */
function toLinuxOptions(given: SpawnOptionsWithoutStdio): SpawnOptionsWithoutStdio {
  const { cwd, shell } = given;
  return {
    ...given,
    timeout: 0,
    cwd: cwd instanceof URL ? toFilePath(cwd) : cwd,
    shell: shell === true ? SHELL : shell,
  };
}

const NO_RESULT = { status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null };

/** Replaces the real handle of a child with the members of one that did not start. */
function equip(child: ChildProcess, { file, args, stdio = "pipe" }: SpawnOptions): void {
  // The unused handle stays in memory, and would keep the program there.
  const handle = Reflect.get(child, "_handle") as object;
  for (const key of Reflect.ownKeys(handle)) Reflect.set(handle, key, undefined);
  const modes: readonly unknown[] = Array.isArray(stdio) ? stdio : [stdio, stdio, stdio];
  const streams = [new PassThrough().resume(), Readable.from([]), Readable.from([])].map((stream, fd) =>
    (modes[fd] ?? "pipe") === "pipe" ? stream : null,
  );
  const [stdin, stdout, stderr] = streams;
  Object.assign(child, { _handle: null, spawnfile: file, spawnargs: args, stdin, stdout, stderr, stdio: streams });
  if (modes.includes("ipc")) Object.assign(child, { send: () => false, disconnect: () => undefined });
}
