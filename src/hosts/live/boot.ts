// The run's side of native/live/machine.c and init.c: one machine from power-on to power loss, and its processes.
import { constants, openSync, readSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { Helper, type Hub } from "./hub.ts";

/** The enums of native/live/init.c. */
const REQUESTS = ["spawn", "close", "signal", "kill-all", "resume-sync", "write-back", "power-off"] as const;
const INPUTS = ["none", "open", "agent"] as const;
const REQUEST_BYTES = 16;
const PIPE_BYTES = 65_536;
/** The target of kill(2) that means all processes of the machine. */
const ALL_PROCESSES = -1;
/** A line of /proc/net/tcp with the state LISTEN. */
const LISTENING = /^ *\d+: \S+ \S+ 0A /m;

export type Stream = "stdout" | "stderr";

export interface Command {
  readonly folder: string;
  readonly program: string;
  readonly args: readonly string[];
  /** As `KEY=VALUE`. The first of a name counts. */
  readonly variables: readonly string[];
  /** `open` is a standard input without an end. `agent` is the pipe for requests of `protocol.ts`. */
  readonly input: (typeof INPUTS)[number];
}

export interface ProcessListener {
  onOutput(stream: Stream, bytes: Buffer): void;
  /** Comes after all its output. The code is 128 and more after a signal. */
  onExit(code: number): void;
}

export interface BootOptions {
  readonly hub: Hub;
  /** Keys and values for native/live/machine.c, beside `hub` and `index`. */
  readonly settings: readonly string[];
  readonly journal: number;
  /** The end of the boot before it. */
  readonly after?: Promise<unknown> | undefined;
  /** Receives each held sync. */
  readonly onSync?: (path: string, resume: () => void) => void;
}

/** It takes requests at once, and carries them out in order when the machine is up. */
export class Boot {
  readonly index: number;
  /** Has the reason if the machine could not boot. */
  readonly booted: Promise<string | undefined>;
  /** Has the reason of an end that nobody asked for, and is otherwise empty. */
  readonly ended: Promise<string>;
  readonly #options: BootOptions;
  readonly #requests = new PassThrough();
  /** Those whose id is not known yet, in order. */
  readonly #spawning: LiveProcess[] = [];
  readonly #processes = new Map<number, LiveProcess>();
  /** The id of its process 1 on the real machine. */
  #pid: number | undefined;
  #isOff = false;

  constructor(options: BootOptions) {
    const { hub, settings, journal, after } = (this.#options = options);
    this.index = hub.takeIndex();
    const { promise: up, resolve: onBooted } = Promise.withResolvers<undefined>();
    this.ended = Promise.resolve(after).then(async () => {
      if (this.#isOff && this.#requests.readableLength === 0) return "";
      const args = ["machine", "hub", String(hub.pid), "index", String(this.index), ...settings];
      const { child, ended } = new Helper(hub.executable, args, [journal]);
      this.#requests.pipe(child.stdin);
      createInterface({ input: child.stdout }).on("line", (line) => {
        this.#takeReport(line);
        onBooted(undefined);
      });
      const reason = await ended;
      this.#forgetProcesses();
      return reason;
    });
    this.booted = Promise.race([up, this.ended]);
  }

  spawn({ folder, program, args, variables, input }: Command, listener: ProcessListener): LiveProcess {
    const words = [folder, program, String(args.length), ...args, ...variables];
    const bytes = Buffer.from(words.map((word) => `${word}\0`).join(""));
    const process = new LiveProcess(listener, (target, signal) => this.#request("signal", target, signal));
    this.#spawning.push(process);
    this.#request("spawn", INPUTS.indexOf(input), bytes.length);
    if (!this.#isOff) this.#requests.write(bytes);
    return process;
  }

  signalAll(signal: number): void {
    this.#request("signal", ALL_PROCESSES, signal);
  }

  /** The listeners of those processes get no more calls. */
  killAll(): void {
    this.#request("kill-all");
    this.#forgetProcesses();
  }

  writeBack(): void {
    this.#request("write-back");
  }

  /** Ends the machine. With `losesPower`, its disk keeps only what is durable. */
  end({ losesPower }: { readonly losesPower: boolean }): void {
    if (this.#isOff) return;
    if (losesPower) this.#request("power-off");
    this.#isOff = true;
    this.#requests.end();
    this.#forgetProcesses();
  }

  async isListening(): Promise<boolean> {
    for (const table of ["tcp", "tcp6"])
      if (LISTENING.test(await readFile(`/proc/${this.#pid}/net/${table}`, "latin1").catch(() => ""))) return true;
    return false;
  }

  #request(type: (typeof REQUESTS)[number], subject = 0, value: number | bigint = 0): void {
    const bytes = Buffer.allocUnsafe(REQUEST_BYTES);
    bytes.writeUInt32LE(REQUESTS.indexOf(type), 0);
    bytes.writeInt32LE(subject, 4);
    bytes.writeBigUInt64LE(BigInt(value), 8);
    if (!this.#isOff) this.#requests.write(bytes);
  }

  #takeReport(line: string): void {
    const [type, first = "", ...rest] = line.split(" ");
    if (type === "booted") this.#pid = Number(first);
    else if (type === "spawned") this.#adopt(Number(first), rest.map(Number));
    else if (type === "exited") this.#processes.get(Number(first))?.exit(Number(rest[0]));
    else this.#options.onSync?.(rest.join(" "), () => this.#request("resume-sync", 0, BigInt(first)));
  }

  #adopt(pid: number, descriptors: readonly number[]): void {
    const process = this.#spawning.shift() as LiveProcess;
    this.#processes.set(pid, process);
    try {
      process.connect(
        pid,
        descriptors.map((descriptor) => `/proc/${this.#pid}/fd/${descriptor}`),
      );
    } catch {
      // The machine has ended meanwhile, which `ended` reports. Without its pipes it is of no use in any case.
      this.end({ losesPower: false });
    }
    for (const descriptor of descriptors) this.#request("close", descriptor);
  }

  #forgetProcesses(): void {
    for (const process of [...this.#spawning, ...this.#processes.values()]) process.forget();
    this.#processes.clear();
  }
}

/** A process on a machine. The run reads its pipes directly, so a line never comes later than what that line has caused elsewhere. */
export class LiveProcess {
  /** Its id on its machine; 0 until it has started. */
  pid = 0;
  readonly #kill: (target: number, signal: number) => void;
  readonly #input = new PassThrough();
  readonly #outputs: { readonly stream: Stream; readonly descriptor: number; readonly socket: Socket }[] = [];
  /** Signals that wait for its id. */
  readonly #early: (() => void)[] = [];
  #inputSocket: Socket | undefined;
  #listener: ProcessListener | undefined;
  #hasExited = false;

  constructor(listener: ProcessListener, kill: (target: number, signal: number) => void) {
    this.#listener = listener;
    this.#kill = kill;
  }

  write(bytes: Uint8Array): void {
    if (this.#listener !== undefined && !this.#hasExited) this.#input.write(bytes);
  }

  signal(signal: number, { withChildren = false } = {}): void {
    if (this.pid === 0) this.#early.push(() => this.signal(signal, { withChildren }));
    else if (this.#listener !== undefined) this.#kill(withChildren ? -this.pid : this.pid, signal);
  }

  /** @param paths  Of its stdout, its stderr and its input. */
  connect(pid: number, [stdout = "", stderr = "", input = ""]: readonly string[]): void {
    this.pid = pid;
    if (this.#listener === undefined) return;
    this.#readFrom("stdout", stdout);
    this.#readFrom("stderr", stderr);
    const fd = openSync(input, constants.O_RDWR | constants.O_NONBLOCK);
    this.#inputSocket = new Socket({ fd, readable: false }).on("error", () => undefined);
    this.#input.pipe(this.#inputSocket);
    for (const send of this.#early.splice(0)) send();
  }

  /** Its children may hold the pipes open, so what is in them now counts as the rest of its output. */
  exit(code: number): void {
    this.#hasExited = true;
    this.#inputSocket?.destroy();
    for (const { stream, descriptor, socket } of this.#outputs) {
      const rest = socket.destroyed ? undefined : readAvailable(descriptor);
      if (rest !== undefined) this.#listener?.onOutput(stream, rest);
    }
    this.#listener?.onExit(code);
  }

  forget(): void {
    this.#listener = undefined;
    this.#inputSocket?.destroy();
    for (const { socket } of this.#outputs) socket.destroy();
  }

  #readFrom(stream: Stream, path: string): void {
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const socket = new Socket({ fd: descriptor, writable: false }).on("error", () => undefined);
    socket.on("data", (bytes: Buffer) => this.#listener?.onOutput(stream, bytes));
    this.#outputs.push({ stream, descriptor, socket });
  }
}

function readAvailable(pipe: number): Buffer | undefined {
  const buffer = Buffer.allocUnsafe(PIPE_BYTES);
  try {
    return buffer.subarray(0, readSync(pipe, buffer));
  } catch {
    // EAGAIN: the pipe is empty, and a child still has it.
    return undefined;
  }
}
