// Worker threads and cluster workers: further instances of Node.js within the process of a node.
//
// Models: own modules, globals, `process`, event loop and sockets for each; messages that take time; the end of one
// while the others go on. All of them pause, crash and restart with their node.
// Omits: parallelism. Each event belongs to one instance and runs to its end, so races within a callback on shared
// memory do not occur, and a loop that waits for the clock stalls all instances.

import type { Disk } from "../../../../system/ports/disk.ts";
import type { NodeEnv } from "../../../../system/ports/node.ts";
import type { Timer } from "../../../../system/ports/timers.ts";
import type { Callback } from "../../api/async-contexts.ts";
import type { NodeProcess } from "../../api/node-process.ts";
import { ProcessShims } from "../../api/shims.ts";
import { Inbox } from "../../api/threads/inbox.ts";
import { EscapeError } from "../../patches/calls.ts";
import { sandbox } from "../../patches/sandbox.ts";
import type { Runtime } from "../runtime.ts";
import { WorkerTimers } from "./worker-timers.ts";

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

/** A worker thread or a cluster worker. */
export class Subprocess {
  static readonly #byShims = new WeakMap<object, Subprocess>();
  readonly shims: ProcessShims;
  readonly node: NodeProcess;
  /** Keeps the parent alive. */
  readonly source = { keepsLoopAlive: true as boolean, close: () => this.end({ code: 1 }) };
  readonly timers: WorkerTimers;
  hasEnded = false;
  runtime: Runtime | undefined;
  readonly #parent: NodeProcess;
  readonly #onEnd: SubprocessOptions["onEnd"];
  readonly #toChild = new Inbox<() => void>();
  readonly #toParent = new Inbox<() => void>();

  constructor({ parent, variables, machine, onEnd }: SubprocessOptions) {
    const { ports, outside, cwd, programFolder, print } = parent.process;
    this.#parent = parent.process;
    this.#onEnd = onEnd;
    this.timers = new WorkerTimers(ports);
    this.shims = new ProcessShims(this.#bindPorts({ ...ports, ...(machine && { machine }) }), outside);
    this.node = Object.assign(this.shims.process, { variables, cwd, programFolder });
    this.node.loop.timersPrecedeIo = true;
    this.node.print = (stream, text) => {
      if (!this.hasEnded) print(stream, text);
    };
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
    this.end({ code });
    throw new SubprocessExit("The worker has ended.");
  };

  /** Ends it at once. Its sockets close, and none of its callbacks run again. */
  end(ending: Ending): void {
    if (this.hasEnded) return;
    this.node.loop.closeAll();
    this.toParent(() => {
      this.#parent.loop.remove(this.source);
      this.#onEnd(ending);
    });
    this.hasEnded = true;
    this.runtime = undefined;
    this.timers.close();
    this.shims.end();
  }

  #caught(error: unknown, isRejection: boolean): void {
    try {
      if (this.runtime?.caught(error, isRejection) !== true) this.end({ code: 1, uncaught: { error } });
    } catch (thrown) {
      this.end({ code: 1, uncaught: { error: thrown } });
    }
  }

  #bind(callback: Callback): Callback {
    const enter = (): boolean => {
      if (!this.hasEnded) sandbox.switchTo(this.shims);
      return !this.hasEnded;
    };
    return function (this: unknown, ...args) {
      return enter() ? Reflect.apply(callback, this, args) : undefined;
    };
  }

  /** The node's ports, whose callbacks run as this subprocess. */
  #bindPorts(env: NodeEnv): NodeEnv {
    const create = (name: string, callback: () => void): Timer => this.timers.create(name, this.#bind(callback));
    return { ...env, timers: { create }, disk: this.#bindDisk(env.disk) };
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
