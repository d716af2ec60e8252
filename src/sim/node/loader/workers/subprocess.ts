// Worker threads, cluster workers and child processes: further instances of Node.js within the process of a node.
//
// Models: own modules, globals, `process`, event loop and sockets for each; messages that take time; the end of one
// while the others go on. All of them pause, crash and restart with their node.
// Omits: parallelism. Each event belongs to one instance and runs to its end, so races within a callback on shared
// memory do not occur.

import type { Disk } from "../../../../ports/disk.ts";
import type { NodeEnv } from "../../../../ports/node.ts";
import type { Timer } from "../../../../ports/timers.ts";
import type { Callback } from "../../api/async-contexts.ts";
import type { NodeProcess } from "../../api/node-process.ts";
import { ProcessShims } from "../../api/shims.ts";
import { Inbox } from "../../api/threads/inbox.ts";
import { EscapeError } from "../../patches/calls.ts";
import { sandbox } from "../../patches/sandbox.ts";
import type { Runtime } from "../runtime.ts";
import { WorkerTime } from "./worker-time.ts";

/** The end of a subprocess: an exit code or a signal, and the uncaught error, if any. */
export interface Ending {
  readonly code: number | null;
  readonly signal?: string;
  readonly uncaught?: { readonly error: unknown };
}

export interface SubprocessOptions {
  readonly parent: ProcessShims;
  /** Its `process.env`. */
  readonly variables: Record<string, string>;
  readonly machine?: NodeEnv["machine"];
  /** Called in an event of the parent, after all that the subprocess sent to it. */
  readonly onEnd: (ending: Ending) => void;
}

/** Unwinds the stack of a subprocess that calls `process.exit`. */
class SubprocessExit extends Error {}

/** A worker thread, a cluster worker or a child process. */
export class Subprocess {
  static readonly #byShims = new WeakMap<object, Subprocess>();
  readonly shims: ProcessShims;
  readonly node: NodeProcess;
  /** Keeps the parent alive. */
  readonly source = { keepsLoopAlive: true as boolean, close: () => this.end({ code: 1 }) };
  readonly time: WorkerTime;
  hasEnded = false;
  runtime: Runtime | undefined;
  /** The main thread of the node's process. */
  readonly #main: NodeProcess;
  readonly #parent: NodeProcess;
  readonly #onEnd: SubprocessOptions["onEnd"];
  #isReleased = false;
  readonly #toChild = new Inbox<() => void>();
  readonly #toParent = new Inbox<() => void>();

  constructor({ parent, variables, machine, onEnd }: SubprocessOptions) {
    const { ports, outside, cwd, border, programFolder } = parent.process;
    this.#parent = parent.process;
    this.#onEnd = onEnd;
    const above = Subprocess.#byShims.get(parent);
    this.#main = above === undefined ? parent.process : above.#main;
    this.time = new WorkerTime(this.#main);
    this.shims = new ProcessShims(
      this.#bindPorts({ ...ports, disk: this.#main.ports.disk, ...(machine && { machine }) }),
      outside,
    );
    this.node = Object.assign(this.shims.process, { variables, cwd, border, programFolder });
    this.#main.env.machine?.noteAside?.({ type: "environment", variables });
    this.node.loop.timersPrecedeIo = true;
    this.node.print = (stream, text) => {
      if (!this.hasEnded) this.time.inTurn(() => parent.process.print(stream, text));
    };
    this.node.contexts.watcher = parent.process.contexts.watcher;
    this.node.contexts.bindToThread = (callback) => this.#bind(callback);
    Subprocess.#byShims.set(this.shims, this);
    this.#toChild.start(this.node, (work) => work());
    this.#toParent.start(this.#parent, (work) => work());
    this.#parent.loop.add(this.source);
    this.#parent.onEnd.push(() => this.shims.end());
  }

  /** Handles an uncaught error if a subprocess is running. @returns false for an error of the main thread. */
  static takeError(error: unknown, isRejection: boolean): boolean {
    if (error instanceof SubprocessExit || error instanceof EscapeError) return true;
    const running = sandbox.shims && Subprocess.#byShims.get(sandbox.shims);
    if (running !== undefined) running.#caught(error, isRejection);
    return running !== undefined;
  }

  /** Runs work in a later event of the subprocess. */
  toChild(work: () => void): void {
    this.#toChild.put(work, this.#parent);
  }

  /** Runs work in a later event of the parent. */
  toParent(work: () => void): void {
    if (!this.hasEnded) this.#toParent.put(work, this.node);
  }

  /** Ends it from within, as `process.exit` does. */
  readonly exit = (code: number): never => {
    this.#endInTurn({ code });
    throw new SubprocessExit("The worker has ended.");
  };

  /** Ends it at once. Its sockets close, and none of its callbacks run again. */
  end(ending: Ending): void {
    if (this.#isReleased) return;
    this.hasEnded = this.#isReleased = true;
    this.runtime = undefined;
    this.time.close();
    this.shims.end();
    this.node.loop.closeAll();
    const announce = (): void => {
      this.#parent.loop.remove(this.source);
      this.#onEnd(ending);
    };
    this.#toParent.put(announce, this.#parent);
  }

  /** Ends it after the effects of its own code. */
  #endInTurn(ending: Ending): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.time.inTurn(() => this.end(ending));
  }

  #caught(error: unknown, isRejection: boolean): void {
    try {
      if (this.hasEnded || this.runtime?.caught(error, isRejection) === true) return;
      this.#endInTurn({ code: 1, uncaught: { error } });
    } catch (thrown) {
      this.#endInTurn({ code: 1, uncaught: { error: thrown } });
    }
  }

  /** Makes a callback run as this subprocess: never after its end, and not while it is busy. */
  #bind(callback: Callback): Callback {
    const run = (work: () => void): void => {
      if (this.hasEnded) return;
      if (this.time.leadUs > 0) return this.time.create("busy worker", () => run(work)).arm(0);
      sandbox.switchTo(this.shims);
      work();
    };
    return function (this: unknown, ...args) {
      run(() => void Reflect.apply(callback, this, args));
    };
  }

  /** The node's ports, whose callbacks run as this subprocess. */
  #bindPorts(env: NodeEnv): NodeEnv {
    const create = (name: string, callback: () => void): Timer => this.time.create(name, this.#bind(callback));
    return { ...env, timers: { create }, scheduler: this.time, clock: this.time.clock, disk: this.#bindDisk(env.disk) };
  }

  #bindDisk(disk: Disk): Disk {
    const bindResult = (result: Promise<unknown>): Promise<unknown> =>
      new Promise((resolve, reject) => void result.then(this.#bind(resolve), this.#bind(reject)));
    return new Proxy(disk, {
      get(target, key) {
        const member: unknown = Reflect.get(target, key);
        if (typeof member !== "function") return member;
        return (...args: unknown[]): unknown => {
          const result: unknown = Reflect.apply(member, target, args);
          return result instanceof Promise ? bindResult(result) : result;
        };
      },
    });
  }
}
