import { EventEmitter } from "node:events";
import { isAbsolute, join, resolve } from "node:path/posix";
import { PassThrough } from "node:stream";
import v8 from "node:v8";
import { SHARE_ENV, type WorkerOptions } from "node:worker_threads";
import { toFilePath } from "../../api/border.ts";
import type { NodeProcess } from "../../api/node-process.ts";
import { notSimulated } from "../../api/net/handle.ts";
import { createChannel, MessagePort, type Parcel } from "../../api/threads/message-port.ts";
import { ThreadGroup } from "../../api/threads/thread-group.ts";
import { refuse } from "../../patches/sandbox.ts";
import { NodeFiles } from "../node-files.ts";
import { BlockingWaits } from "./blocking-waits.ts";
import { copyVariables, type Parent } from "./parent.ts";
import { Subprocess, type Ending } from "./subprocess.ts";

const POOL_SWITCH = "PISCINA_DISABLE_ATOMICS";

/** `Worker` of `node:worker_threads`, for one runtime. */
export function createWorkerClass(parent: Parent): new (file: string | URL, options?: WorkerOptions) => EventEmitter {
  return class Worker extends WorkerThread {
    constructor(file: string | URL, options: WorkerOptions = {}) {
      super(parent, file, options);
    }
  };
}

class WorkerThread extends EventEmitter {
  threadId: number;
  threadName: string | null;
  readonly stdin = null;
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  readonly resourceLimits = {};
  readonly performance = { eventLoopUtilization: () => ({ idle: 0, active: 0, utilization: 0 }) };
  readonly #child: Subprocess;
  readonly #port: MessagePort;

  constructor(parent: Parent, given: string | URL, options: WorkerOptions) {
    super();
    const { process: node } = parent.shims;
    if (options.stdin === true) throw notSimulated("new Worker", "stdin", "Send the input with postMessage.");
    const file = options.eval === true ? join(node.cwd, "[worker eval]") : findFile(given, node);
    const data = MessagePort.pack(node, options.workerData, options.transferList ?? []);
    const variables = options.env === SHARE_ENV ? node.variables : copyVariables(options.env ?? node.variables);
    // Idle workers of piscina and tinypool would block for good. With this switch they wait for a message.
    if (!(POOL_SWITCH in variables))
      Object.defineProperty(variables, POOL_SWITCH, { value: "1", writable: true, configurable: true });
    const child = new Subprocess({ parent: parent.shims, variables, onEnd: (ending) => this.#onEnd(ending) });
    const group = ThreadGroup.of(node);
    group.add(child.node);
    this.#child = child;
    this.threadId = ++group.lastThreadId;
    this.threadName = options.name ?? "";
    const [port, parentPort] = createChannel(node, child.node);
    this.#port = port.on("message", (message) => this.emit("message", message)).unref();
    this.#redirectOutput(options);
    addFacts(child, { parentPort, data, threadId: this.threadId, name: options.name ?? "" });
    BlockingWaits.of(parent).add(child);
    const execArgv = [...(options.execArgv ?? parent.own.object.execArgv)];
    child.toChild(() => {
      child.toParent(() => this.emit("online"));
      const source = options.eval === true ? String(given) : undefined;
      const entry = source === undefined ? new NodeFiles(child.node).resolveRequire(file) : file;
      const runtime = parent.launch(child, {
        file: entry,
        args: (options.argv ?? []).map(String),
        onExit: child.exit,
        isThread: true,
      });
      runtime.own.object.execArgv = execArgv;
      runtime.run({ source });
    });
  }

  postMessage(...args: Parameters<MessagePort["postMessage"]>): void {
    this.#port.postMessage(...args);
  }

  ref(): void {
    this.#child.source.keepsLoopAlive = true;
  }
  unref(): void {
    this.#child.source.keepsLoopAlive = false;
  }

  terminate(): Promise<unknown> {
    if (this.threadId === -1) return Promise.resolve();
    this.ref();
    this.#child.end({ code: 1 });
    return new Promise((done) => this.once("exit", done));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate();
  }

  /** These have the constant values of every thread. */
  cpuUsage(before?: NodeJS.CpuUsage): Promise<NodeJS.CpuUsage> {
    return Promise.resolve(process.threadCpuUsage(before));
  }
  getHeapStatistics(): Promise<object> {
    return Promise.resolve(v8.getHeapStatistics());
  }

  startCpuProfile(): never {
    throw refuseProfile("startCpuProfile");
  }
  startHeapProfile(): never {
    throw refuseProfile("startHeapProfile");
  }
  getHeapSnapshot(): never {
    throw refuseProfile("getHeapSnapshot");
  }

  #redirectOutput(options: WorkerOptions): void {
    const child = this.#child;
    const { print } = child.node;
    child.node.print = (stream, text) => {
      if (options[stream] === true) child.toParent(() => this[stream].write(text));
      else print(stream, text);
    };
  }

  #onEnd({ code, uncaught }: Ending): void {
    for (let next = MessagePort.receive(this.#port); next !== undefined; next = MessagePort.receive(this.#port))
      this.emit("message", next.message);
    this.threadId = -1;
    this.threadName = null;
    this.stdout.end();
    this.stderr.end();
    try {
      if (uncaught !== undefined) this.emit("error", uncaught.error);
    } finally {
      this.emit("exit", code);
    }
  }
}

function refuseProfile(call: string): Error {
  return refuse(`node:worker_threads.Worker.${call}`, "Switch off the package that profiles the program.");
}

interface Facts {
  readonly parentPort: MessagePort;
  readonly data: Parcel;
  readonly threadId: number;
  readonly name: string;
}

function addFacts({ shims, node }: Subprocess, { parentPort, data, threadId, name }: Facts): void {
  const workerData = MessagePort.unpack(node, data);
  shims.add({
    "node:worker_threads.isMainThread": () => false,
    "node:worker_threads.threadId": () => threadId,
    "node:worker_threads.threadName": () => name,
    "node:worker_threads.parentPort": () => parentPort,
    "node:worker_threads.workerData": () => workerData,
  });
}

function findFile(given: string | URL, { cwd, border }: NodeProcess): string {
  if (typeof given !== "string") {
    if (given.protocol === "data:") throw notSimulated("new Worker", "a data: URL", "Put the code into a file.");
    return toFilePath(given);
  }
  const path = border.normalize(given);
  if (isAbsolute(path) || /^\.\.?[\\/]/.test(path)) return resolve(cwd, path);
  const message = `The worker script or module filename must be an absolute path or a relative path starting with './' or '../'. Received "${given}"`;
  throw Object.assign(new TypeError(message), { code: "ERR_WORKER_PATH" });
}
