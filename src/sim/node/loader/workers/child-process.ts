// Child processes that run Node.js, as further processes of their node.
//
// Models: arguments, environment, working directory, pipes, the channel of `fork`, signals, `unref` and exit codes.
// Omits: the synchronous functions, handles in messages, further descriptors, and a child that outlives its parent.
import type { ChildProcess } from "node:child_process";
import { join, resolve } from "node:path/posix";
import { PassThrough, Writable } from "node:stream";
import { inspect } from "node:util";
import { SIGNALS } from "../../api/linux.ts";
import type { NodeProcess, OutputName, SpawnOptions } from "../../api/node-process.ts";
import { NodeFiles } from "../node-files.ts";
import { createSend } from "./cluster-child.ts";
import { parseNodeOptions } from "../node-options.ts";
import { parseNodeCommand, type NodeCommand } from "./node-command.ts";
import { copyVariables, type Parent } from "./parent.ts";
import { Subprocess, type Ending } from "./subprocess.ts";

/** Process ids of one incarnation's children begin here, above those of its cluster workers. */
const FIRST_PID = 5_000;
const PIDS_AN_INCARNATION = 10_000;

/** Returns the `startChild` of a process. */
export function createChildStarter(parent: Parent): NodeProcess["startChild"] {
  const children = new Map<number, ChildProcess>();
  let count = 0;
  return (child, options) => {
    const command = parseNodeCommand(options.file, options.args ?? []);
    if (command === undefined) return false;
    // Only here does a refusal have the line that starts the child.
    parseNodeOptions(command.execArgv, "the arguments of the child process");
    const { object: own } = parent.own;
    if (count === 0) {
      const killOther = own.kill.bind(own);
      own.kill = (pid, signal) => (children.get(pid)?.kill(signal as NodeJS.Signals) ?? killOther(pid, signal)) as true;
    }
    const pid = PIDS_AN_INCARNATION * parent.shims.process.env.incarnation + FIRST_PID + ++count;
    children.set(
      pid,
      child.once("exit", () => children.delete(pid)),
    );
    new NodeChild({ parent, child, options, pid }).start(command);
    return true;
  };
}

interface ChildOptions {
  readonly parent: Parent;
  /** The object that the parent holds. */
  readonly child: ChildProcess;
  readonly options: SpawnOptions;
  readonly pid: number;
}

class NodeChild {
  readonly #parent: Parent;
  readonly #child: ChildProcess;
  readonly #subprocess: Subprocess;
  readonly #options: SpawnOptions;
  /** The child's `process`, once it runs. */
  #own: NodeJS.Process | undefined;
  readonly #input = new PassThrough();
  readonly #pipes: Partial<Record<OutputName, PassThrough>> = {};

  constructor({ parent, child, options, pid }: ChildOptions) {
    this.#parent = parent;
    this.#child = child;
    this.#options = options;
    const variables = readVariables(options, parent.shims.process);
    const subprocess = new Subprocess({ parent: parent.shims, variables, onEnd: (ending) => this.#onEnd(ending) });
    this.#subprocess = subprocess;
    const ppid = parent.own.object.pid;
    subprocess.shims.add({ "process.pid": () => pid, "process.ppid": () => ppid });
    subprocess.node.cwd = resolve(subprocess.node.cwd, options.cwd ?? "");
    const refer = (isHeld: boolean) => (): void => void (subprocess.source.keepsLoopAlive = isHeld);
    Object.assign(child, {
      pid,
      kill: (signal?: string | number) => this.#signal(signal),
      ref: refer(true),
      unref: refer(false),
    });
    this.#connectStreams();
  }

  start({ execArgv, script, isSource, args }: NodeCommand): void {
    const subprocess = this.#subprocess;
    const child = this.#child;
    const { stdio } = this.#options;
    const hasChannel = Array.isArray(stdio) && stdio.includes("ipc");
    const send = (deliver: (message: unknown) => void, end: { readonly connected: boolean }): unknown =>
      createSend(this.#options, { isConnected: () => end.connected, deliver });
    const deliver = (message: unknown): void => subprocess.toChild(() => this.#receive(message));
    if (hasChannel)
      Object.assign(child, { connected: true, send: send(deliver, child), disconnect: () => this.#disconnect() });
    process.nextTick(() => child.emit("spawn"));
    subprocess.toChild(() => {
      const { cwd, loop } = subprocess.node;
      const file = isSource ? join(cwd, "[eval]") : new NodeFiles(subprocess.node).resolveRequire(resolve(cwd, script));
      const runtime = this.#parent.launch(subprocess, { file, args, onExit: subprocess.exit });
      const own = (this.#own = Object.assign(runtime.own.object, { execArgv: [...execArgv], stdin: this.#input }));
      if (isSource) own.argv.splice(1, 1);
      const answer = (message: unknown): void => subprocess.toParent(() => child.emit("message", message, undefined));
      const disconnect = (): void => {
        this.#closeChannel(own);
        subprocess.toParent(() => this.#closeChannel(child));
      };
      if (hasChannel) Object.assign(own, { connected: true, send: send(answer, own), disconnect });
      const input = this.#input;
      // As in Node.js, the channel and the input keep a child alive only while it listens.
      loop.add({
        get keepsLoopAlive() {
          const isListening = own.listenerCount("message") + own.listenerCount("disconnect") > 0;
          return (
            (own.connected && isListening) ||
            (!input.writableEnded && (input.readableFlowing === true || input.listenerCount("readable") > 0))
          );
        },
      });
      runtime.run({ source: isSource ? script : undefined });
    });
  }

  /** Node.js keeps a message until the child listens, as a module that is imported does late. */
  #receive(message: unknown): void {
    const own: NodeJS.EventEmitter | undefined = this.#own;
    if (own === undefined || own.emit("message", message, undefined)) return;
    const onListener = (event: string): void => {
      if (event !== "message") return;
      own.off("newListener", onListener);
      process.nextTick(() => own.emit("message", message, undefined));
    };
    own.on("newListener", onListener);
  }

  #connectStreams(): void {
    const subprocess = this.#subprocess;
    const child = this.#child;
    const { stdio = "pipe" } = this.#options;
    const [input, stdout, stderr] = Array.isArray(stdio) ? (stdio as unknown[]) : [stdio, stdio, stdio];
    const forward = (work: () => void, done: () => void): void => {
      subprocess.toChild(work);
      done();
    };
    const stdin = new Writable({
      write: (chunk: Buffer, _encoding, done) => forward(() => void this.#input.write(chunk), done),
      final: (done) => forward(() => void this.#input.end(), done),
    });
    if ((input ?? "pipe") !== "pipe") this.#input.end();
    const modes = { stdout: stdout ?? "pipe", stderr: stderr ?? "pipe" };
    for (const name of ["stdout", "stderr"] as const) if (modes[name] === "pipe") this.#pipes[name] = new PassThrough();
    const { print } = subprocess.node;
    subprocess.node.print = (name, text) => {
      if (modes[name] === "pipe") subprocess.toParent(() => this.#pipes[name]?.write(text));
      else if (modes[name] !== "ignore") print(name, text);
    };
    const streams = [this.#input.writableEnded ? null : stdin, this.#pipes.stdout ?? null, this.#pipes.stderr ?? null];
    Object.assign(child, { stdin: streams[0], stdout: streams[1], stderr: streams[2], stdio: streams });
  }

  #disconnect(): void {
    this.#closeChannel(this.#child);
    this.#subprocess.toChild(() => this.#own && this.#closeChannel(this.#own));
  }

  #closeChannel(end: NodeJS.EventEmitter & { readonly connected: boolean }): void {
    if (!end.connected) return;
    Object.assign(end, { connected: false });
    process.nextTick(() => end.emit("disconnect"));
  }

  #signal(given: string | number = "SIGTERM"): boolean {
    const subprocess = this.#subprocess;
    const signal = Object.entries(SIGNALS).find((one) => one.includes(given))?.[0] as NodeJS.Signals | undefined;
    if (subprocess.hasEnded || signal === undefined) return !subprocess.hasEnded;
    const end = (): void => subprocess.end({ code: null, signal });
    Object.assign(this.#child, { killed: true });
    if (signal === "SIGKILL") end();
    else subprocess.toChild(() => this.#own?.emit(signal, signal) === true || end());
    return true;
  }

  #onEnd({ code, signal: given, uncaught }: Ending): void {
    const child = this.#child;
    const signal = given ?? null;
    if (uncaught !== undefined) {
      const { error } = uncaught;
      const text = error instanceof Error ? `${error.name}: ${error.message}` : inspect(error);
      this.#pipes.stderr?.write(`${text}\n`);
      // The node stays up, so the rule about uncaught errors needs a record of its own.
      this.#subprocess.node.env.observer.point("child.uncaught", { error: this.#subprocess.shims.shortenPaths(text) });
    }
    if (child.connected) Object.assign(child, { connected: false }).emit("disconnect");
    child.stdin?.destroy();
    Object.assign(child, { exitCode: code, signalCode: signal }).emit("exit", code, signal);
    const open = Object.values(this.#pipes).filter(({ destroyed }) => !destroyed);
    const closed = open.map((pipe) => new Promise((done) => pipe.end().once("close", done).resume()));
    void Promise.all(closed).then(() => child.emit("close", code, signal));
  }
}

/** The variables of a new child. Node's own list of them depends on its version and on the host. */
function readVariables({ env }: SpawnOptions, parent: NodeProcess): Record<string, string> {
  const inherited: object | null = env ? (Object.getPrototypeOf(env) as object | null) : null;
  return env ? copyVariables({ ...inherited, ...env }) : { ...parent.variables };
}
