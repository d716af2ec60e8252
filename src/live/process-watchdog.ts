import { type ChildProcess, spawn } from "node:child_process";
import { FaultlineError } from "../ports/errors.ts";
import type { WatchdogPort } from "../ports/watchdog.ts";

/**
 * Script of the other process. `N` restarts the countdown with N ms, and `0` stops it. At its end, the watched
 * process is killed. The script exits when the watched process is gone, and ignores signals that a service manager
 * sends to both.
 */
const SCRIPT = `
const target = Number(process.argv[1]);
let timer;
let until = Infinity;
const look = () => {
  const leftMs = until - performance.now();
  // A timeout of Node.js holds at most 2^31 - 1 ms, and fires at once beyond.
  if (leftMs > 0) {
    timer = setTimeout(look, Math.min(leftMs, 2_147_483_647));
    return;
  }
  try {
    process.kill(target, "SIGKILL");
  } catch {}
  process.exit(0);
};
let rest = "";
process.stdin.setEncoding("utf8").on("data", (text) => {
  const words = (rest + text).split("\\n");
  rest = words.pop();
  if (words.length === 0) return;
  const timeoutMs = Number(words.at(-1));
  clearTimeout(timer);
  until = performance.now() + timeoutMs;
  if (timeoutMs > 0) look();
}).on("end", () => process.exit(0));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => {});
process.stdout.write("ready");
`;

/**
 * {@link WatchdogPort} on this machine: a second process kills this one if it is not fed.
 *
 * A thread would not work, because a stopped process (`SIGSTOP`, a frozen container) has no running thread. It does
 * not help if the whole machine stops; that requires hardware (`/dev/watchdog`), or the isolation of the host.
 *
 * A watchdog that dies is replaced. If that fails, an uncaught error ends this process.
 */
export class ProcessWatchdog implements WatchdogPort {
  readonly #pid: number;
  #child: ChildProcess;
  #timeoutMs = 0;
  #isClosed = false;

  private constructor(pid: number, child: ChildProcess) {
    this.#pid = pid;
    this.#child = child;
    this.#keep(child);
  }

  /** Starts the other process; resolves when it watches. @param options.pid  Whom it watches; this process by default. */
  static async start(options: { readonly pid?: number } = {}): Promise<ProcessWatchdog> {
    const pid = options.pid ?? process.pid;
    return new ProcessWatchdog(pid, await startWatching(pid));
  }

  get watcherPid(): number {
    return this.#child.pid ?? 0;
  }

  arm(timeoutMs: number): void {
    if (!Number.isSafeInteger(timeoutMs) || timeoutMs < 1)
      throw new FaultlineError("LIVE_WATCHDOG", "Invalid timeout of a watchdog; expected integer ms from 1.", {
        timeoutMs,
      });
    this.#timeoutMs = timeoutMs;
    this.#say(timeoutMs);
  }

  feed(): void {
    if (this.#timeoutMs > 0) this.#say(this.#timeoutMs);
  }

  disarm(): void {
    this.#timeoutMs = 0;
    this.#say(0);
  }

  /** Ends the other process and the watch. */
  close(): Promise<void> {
    this.#isClosed = true;
    return new Promise((resolve) => {
      if (this.#child.exitCode !== null || this.#child.signalCode !== null) {
        resolve();
        return;
      }
      this.#child.ref();
      this.#child.once("exit", () => {
        resolve();
      });
      this.#child.stdin?.end();
    });
  }

  #say(timeoutMs: number): void {
    this.#child.stdin?.write(`${String(timeoutMs)}\n`);
  }

  #keep(child: ChildProcess): void {
    // It must not keep a process alive that has nothing left to do.
    child.unref();
    for (const stream of [child.stdin, child.stdout] as unknown as { unref?: () => void }[]) stream.unref?.();
    child.once("exit", (code) => {
      // An orderly exit means that it killed the process, or found it gone.
      if (!this.#isClosed && code !== 0) void this.#replace();
    });
  }

  async #replace(): Promise<void> {
    const child = await startWatching(this.#pid);
    this.#child = child;
    this.#keep(child);
    if (this.#isClosed) child.stdin?.end();
    else this.feed();
  }
}

async function startWatching(pid: number): Promise<ChildProcess> {
  const child = spawn(process.execPath, ["-e", SCRIPT, String(pid)], {
    stdio: ["pipe", "pipe", "ignore"],
    // Options for the program, such as a debugger that waits, are not for its watchdog.
    env: { ...process.env, NODE_OPTIONS: "" },
  });
  child.stdin.on("error", () => undefined);
  await new Promise<void>((resolve, reject) => {
    const fail = (reason: string): void => {
      reject(new FaultlineError("LIVE_WATCHDOG", `Cannot start the watchdog process: ${reason}.`, { pid }));
    };
    child.stdout.once("data", () => {
      resolve();
    });
    child.once("error", (error) => {
      fail(error.message);
    });
    child.once("exit", (code) => {
      fail(`it exited with code ${String(code)}`);
    });
  });
  return child;
}

/**
 * {@link WatchdogPort} whose process begins when it is first armed, for programs that may never do so. That takes some 50 ms, which the
 * first count lasts longer. One that cannot begin ends the program.
 */
export class WatchdogOnDemand implements WatchdogPort {
  #starting: Promise<void> | undefined;
  #watchdog: ProcessWatchdog | undefined;
  /** Request during the start of the process; 0 for none. */
  #timeoutMs = 0;

  arm(timeoutMs: number): void {
    this.#timeoutMs = timeoutMs;
    this.#watchdog?.arm(timeoutMs);
    this.#starting ??= this.#start();
  }

  feed(): void {
    this.#watchdog?.feed();
  }

  disarm(): void {
    this.#timeoutMs = 0;
    this.#watchdog?.disarm();
  }

  async close(): Promise<void> {
    await this.#starting;
    await this.#watchdog?.close();
  }

  async #start(): Promise<void> {
    this.#watchdog = await ProcessWatchdog.start();
    if (this.#timeoutMs > 0) this.#watchdog.arm(this.#timeoutMs);
  }
}
