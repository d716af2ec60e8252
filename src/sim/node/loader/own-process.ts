import { EventEmitter } from "node:events";
import { Readable, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { format } from "node:util";
import { invalidType } from "../api/argument-errors.ts";
import { USER_CALLS } from "../api/facts.ts";
import { PLATFORM } from "../api/linux.ts";
import type { NodeProcess, OutputName } from "../api/node-process.ts";
import { ProcessExit } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { readThrown } from "../../process/sim-process.ts";
import { sandbox } from "../patches/sandbox.ts";
import { mainProcess } from "../patches/main-realm.ts";

export interface OwnProcessOptions {
  readonly process: NodeProcess;
  readonly file: string;
  readonly args: readonly string[];
  /** The process is about to end by its own decision. */
  readonly onExit: (code: number) => void;
  /** True for a worker thread, whose exit ends no process. */
  readonly isThread?: boolean;
}

/** Untyped view of an emitter, because the type of `process` lists only some events. */
interface Emitter {
  emit(event: string, ...args: unknown[]): boolean;
  listenerCount(event: string): number;
}

/** Signals that end a process which does not handle them. */
const SIGNALS: Readonly<Record<string, number>> = {
  SIGHUP: 1,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGABRT: 6,
  SIGKILL: 9,
  SIGUSR1: 10,
  SIGUSR2: 12,
  SIGTERM: 15,
};
/** Offset that a shell adds to a signal number to form an exit code. */
const BY_SIGNAL = 128;
/** Exit code of a process whose top-level await can never settle. */
const UNSETTLED_AWAIT = 13;
/** A handler may shut the process down gracefully, which usually gives up after at most 30 s. A later exit has another reason. */
const SHUTDOWN_MAX_MS = 35_000;

/** `process` of one simulated process. Its other members are Node's, and ambient ones have shims. */
export class OwnProcess {
  /** The object that the program sees. */
  readonly object: NodeJS.Process;
  readonly #env: NodeEnv;
  readonly #onExit: (code: number) => void;
  #exitCode: number | string | undefined;
  #isExiting = false;
  #hasEnded = false;
  #ignoresExitErrors = false;
  readonly #isThread: boolean;
  /** The uncaught error that the listeners are getting. */
  #offered: { readonly error: unknown; readonly isRejection: boolean } | undefined;
  /** An exit up to this time of the monotonic clock follows from an uncaught error. */
  #crashesUntilMs = -Infinity;

  constructor({ process, file, args, onExit, isThread = false }: OwnProcessOptions) {
    this.#isThread = isThread;
    const { env } = process;
    this.#env = env;
    this.#onExit = onExit;
    const runtime = mainProcess;
    // If Node's process were a prototype, each run's patches would discard all optimized code that calls `process.nextTick`.
    this.object = Object.create(Object.getPrototypeOf(runtime) as object) as NodeJS.Process;
    // Methods of its own, since a test runner may have replaced some of Node's process.
    this.#define({ ...methodsOf(EventEmitter.prototype), constructor: runtime.constructor }, false);
    Reflect.apply(EventEmitter as unknown as () => void, this.object, []);
    const print = (stream: OutputName) => (text: string) => {
      process.print(stream, text);
    };
    process.emitWarning = (...given) => void Reflect.apply(this.object.emitWarning.bind(this.object), undefined, given);
    this.#define({
      ...PLATFORM,
      ...USER_CALLS,
      title: "node",
      env: withTextValues(process.variables),
      argv: [runtime.execPath, file, ...args],
      argv0: "node",
      execArgv: [],
      mainModule: undefined,
      stdout: new OutputStream(1, print("stdout")),
      stderr: new OutputStream(2, print("stderr")),
      stdin: Object.assign(Readable.from([]), { fd: 0 }),
      exit: (code?: number | string) => this.#exit(code),
      reallyExit: (code?: number | string) => this.#end(code),
      abort: () => this.#end(BY_SIGNAL + 6),
      kill: (pid: number, signal: string | number = "SIGTERM") => this.#kill(pid, signal),
      emitWarning: (warning: string | Error, type?: unknown, code?: unknown) => {
        this.#warn(warning, type, code);
      },
      // A simulated process has no parent, even if the surrounding one has.
      send: undefined,
      disconnect: undefined,
      connected: false,
      channel: undefined,
    });
    Object.defineProperty(this.object, "exitCode", {
      get: () => this.#exitCode,
      set: (code: number | string | undefined) => {
        this.#exitCode = code;
      },
      enumerable: true,
      configurable: true,
    });
    this.#inherit(runtime);
  }

  /** Makes Node's members its own, since compiled `import * as process` copies only those. */
  #inherit(runtime: object): void {
    for (const key of Reflect.ownKeys(runtime)) {
      if (Object.hasOwn(this.object, key)) continue;
      Object.defineProperty(this.object, key, {
        get: () => Reflect.get(runtime, key, this.object) as unknown,
        set: (value: unknown) => {
          this.#define({ [key]: value });
        },
        enumerable: Object.prototype.propertyIsEnumerable.call(runtime, key),
        configurable: true,
      });
    }
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** True from the `exit` event on. */
  get isExiting(): boolean {
    return this.#isExiting;
  }

  /** Keeps the exit code if a listener of `exit` throws, because the simulation made it fail. */
  ignoreExitErrors(): void {
    this.#ignoresExitErrors = true;
  }

  /** Emits SIGTERM, as a service manager would. @returns true if the program handles it. */
  terminate(): boolean {
    this.#crashesUntilMs = -Infinity;
    return this.object.emit("SIGTERM", "SIGTERM");
  }

  /**
   * Handles an empty event loop: emits `beforeExit`, and exits unless that schedules new work.
   *
   * @param options.isStillIdle  True if `beforeExit` was emitted and scheduled nothing.
   * @param options.isAwaiting  True if the main module's top-level await has not settled.
   */
  onIdle({ isStillIdle, isAwaiting }: { readonly isStillIdle: boolean; readonly isAwaiting: boolean }): void {
    if (!isStillIdle && this.object.emit("beforeExit", toExitCode(this.#exitCode))) return;
    this.#exit(this.#exitCode ?? (isAwaiting ? UNSETTLED_AWAIT : 0));
  }

  /** {@link RunningProgram.caught} */
  caught(error: unknown, isRejection: boolean): boolean {
    this.#offered = { error, isRejection };
    try {
      const isTaken = this.#offer(error, isRejection);
      if (isTaken) this.#recordOffered();
      return isTaken;
    } finally {
      this.#offered = undefined;
    }
  }

  /** Called once it is certain that a listener has taken the error: when it returns, or exits. */
  #recordOffered(): void {
    if (this.#offered === undefined) return;
    const { clock, scheduler, machine } = this.#env;
    const { error, isRejection } = this.#offered;
    const aside = { type: "handled-error", ...readThrown(error), isRejection } as const;
    this.#offered = undefined;
    this.#crashesUntilMs = clock.monotonic() + SHUTDOWN_MAX_MS;
    scheduler?.inTurn(() => machine?.noteAside?.(aside));
  }

  #offer(error: unknown, isRejection: boolean): boolean {
    const emitter = this.object as unknown as Emitter;
    if (isRejection && emitter.listenerCount("unhandledRejection") > 0) {
      // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- Whatever the program rejected it with.
      const promise = Promise.reject(error);
      promise.catch(() => undefined);
      return emitter.emit("unhandledRejection", error, promise);
    }
    const origin = isRejection ? "unhandledRejection" : "uncaughtException";
    emitter.emit("uncaughtExceptionMonitor", error, origin);
    if (emitter.emit("uncaughtException", error, origin)) return true;
    this.#exitCode = 1;
    try {
      this.#emitExit(1);
    } catch (thrown) {
      // Node.js reports the first error, whatever a listener of `exit` throws.
      if (thrown instanceof ProcessExit) throw thrown;
    }
    return false;
  }

  #define(members: Readonly<Record<PropertyKey, unknown>>, enumerable = true): void {
    for (const key of Reflect.ownKeys(members))
      Object.defineProperty(this.object, key, { value: members[key], enumerable, writable: true, configurable: true });
  }

  #exit(code: number | string | undefined): never {
    if (code !== undefined) this.#exitCode = code;
    this.#emitExit(toExitCode(this.#exitCode));
    return this.#end(this.#exitCode);
  }

  #emitExit(code: number): void {
    if (this.#isExiting) return;
    this.#isExiting = true;
    try {
      this.object.emit("exit", code);
    } catch (error) {
      if (!this.#ignoresExitErrors || this.#hasEnded) throw error;
    }
  }

  /** Ends the process at once. Code that catches the error finds its ports closed. */
  #end(code: number | string | undefined): never {
    this.#recordOffered();
    if (!this.#hasEnded && !this.#isThread && this.#env.clock.monotonic() <= this.#crashesUntilMs)
      this.#env.scheduler?.inTurn(() => this.#env.observer.point("uncaught.exit"));
    this.#hasEnded = true;
    this.#onExit(toExitCode(code));
    const exit = new ProcessExit(toExitCode(code));
    sandbox.onError?.(exit);
    throw exit;
  }

  #kill(pid: number, signal: string | number): true {
    if (pid !== this.object.pid) {
      const error = new Error("kill ESRCH");
      throw Object.assign(error, { errno: -3, code: "ESRCH", syscall: "kill" });
    }
    if (signal === 0) return true;
    const [name, number] = Object.entries(SIGNALS).find((one) => one.includes(signal)) ?? [];
    if (name === undefined || number === undefined)
      throw Object.assign(new TypeError(`Unknown signal: ${String(signal)}`), { code: "ERR_UNKNOWN_SIGNAL" });
    const arrives = (): void => {
      if (name === "SIGKILL" || !this.object.emit(name as NodeJS.Signals, name as NodeJS.Signals))
        this.#end(BY_SIGNAL + number);
    };
    this.#env.timers.create(name, arrives).arm(0);
    return true;
  }

  #warn(warning: string | Error, type: unknown, code: unknown): void {
    if (type === null) throw invalidType("type", "of type string", type);
    const options = typeof type === "object" ? (type as { type?: string; code?: string }) : { type, code };
    if (options.code === null) throw invalidType("code", "of type string", options.code);
    const error = typeof warning === "string" ? new Error(warning) : warning;
    if (typeof warning === "string") error.name = typeof options.type === "string" ? options.type : "Warning";
    if (typeof warning === "string" && typeof options.code === "string") Object.assign(error, { code: options.code });
    const label = typeof options.code === "string" ? `[${options.code}] ` : "";
    this.object.nextTick(() => {
      this.object.stderr.write(format("(node:%d) %s%s: %s\n", this.object.pid, label, error.name, error.message));
      this.object.emit("warning", error);
    });
  }
}

/** `process.env` converts each assigned value to a string. */
function withTextValues(variables: Record<string, string>): Record<string, string> {
  return new Proxy(variables, { set: (target, name, value) => Reflect.set(target, name, String(value)) });
}

function toExitCode(code: number | string | undefined): number {
  return Number(code ?? 0) & 0xff;
}

function methodsOf(prototype: object): Record<string, unknown> {
  const entries = Object.getOwnPropertyNames(prototype).map((key): [string, unknown] => [
    key,
    Reflect.get(prototype, key),
  ]);
  return Object.fromEntries(entries.filter(([, value]) => typeof value === "function"));
}

/** Splits output into lines. */
export class Lines {
  readonly #onLine: (line: string) => void;
  #rest = "";

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  add(text: string): void {
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    for (const line of lines) this.#onLine(line.endsWith("\r") ? line.slice(0, -1) : line);
  }

  /** Emits the last line, even without a line end. */
  end(): void {
    if (this.#rest !== "") this.add("\n");
  }
}

/** `process.stdout` or `process.stderr` of a process whose output goes to a file. */
class OutputStream extends Writable {
  readonly fd: 1 | 2;
  readonly #print: (text: string) => void;
  /** Bytes of one character may come in two writes. */
  readonly #decoder = new StringDecoder("utf8");

  constructor(fd: 1 | 2, print: (text: string) => void) {
    super({ decodeStrings: false, emitClose: false });
    this.fd = fd;
    this.#print = print;
  }

  override _write(chunk: string | Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#print(typeof chunk === "string" ? chunk : this.#decoder.write(chunk));
    done();
  }

  /** The standard streams stay open even if the program destroys them. */
  override _destroy(_error: Error | null, done: (error: Error | null) => void): void {
    done(null);
  }
}
