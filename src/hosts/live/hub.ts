// The run's side of native/live/hub.c: the process that owns the namespaces of one run.
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { KernelError } from "../../sim/kernel/kernel-error.ts";
import { listBuilds, LIVE } from "../native-build.ts";

/** WORK_FOLDER of native/live/live.h. */
const WORK_FOLDER = "/sys";
/** The length of a frame and the index of its interface. */
const HEADER_BYTES = 8;

/** An error for a machine on which a live run cannot start. */
export function createLiveError(message: string): ScenarioError {
  return new ScenarioError({ code: "LIVE_SETUP", file: "--live", message });
}

/** A process of native/live. It has its own session, so that Ctrl-C reaches only the run, which then ends it in order. */
export class Helper {
  readonly child: ChildProcessWithoutNullStreams;
  /** Has what it printed as its reason, or its signal; empty after an orderly end. */
  readonly ended: Promise<string>;

  constructor(executable: string, args: readonly string[], inherited: readonly number[] = []) {
    const child = spawn(executable, args, { stdio: ["pipe", "pipe", "pipe", ...inherited], detached: true, env: {} });
    this.child = child as ChildProcessWithoutNullStreams;
    let reason = "";
    child.stdin?.on("error", () => undefined);
    child.stderr?.on("data", (text: Buffer) => (reason += text.toString()));
    child.on("error", (error) => (reason += error.message));
    this.ended = new Promise((resolve) =>
      child.on("close", (code, signal) =>
        resolve(code === 0 ? "" : reason.trim() || `it ended with ${signal ?? code}`),
      ),
    );
  }
}

/** An error for a helper that ended in the middle of a run. */
export function createHelperError(subject: string, reason: string): KernelError {
  return new KernelError(
    "MACHINE_FAILED",
    `${subject} of the live run has ended, which no fault asked for: ${reason}.`,
    {},
  );
}

export class Hub {
  readonly executable: string;
  /** Receives each frame that a machine sends. */
  onFrame: ((index: number, frame: Buffer) => void) | undefined;
  readonly #helper: Helper;
  /** The numbers that it reports: 1 if it is privileged, and at its end the lost frames. */
  readonly #numbers: number[] = [];
  readonly #started: Promise<void>;
  #rest: Buffer = Buffer.alloc(0);
  #lastIndex = 100;

  /** @throws {ScenarioError} if this machine refuses the namespaces. */
  static async open(onFailure: (error: Error) => void): Promise<Hub> {
    let reason = "";
    // A packed build may need a newer C library, and the next one is then made here.
    for (const executable of listBuilds(LIVE, { program: "live", title: "A live run" })) {
      const hub = new Hub(executable);
      const failure = await Promise.race([hub.#started, hub.#helper.ended]);
      if (failure === undefined) {
        void hub.#helper.ended.then((late) => late !== "" && onFailure(createHelperError("The hub", late)));
        return hub;
      }
      reason = failure;
      if (reason.startsWith("cannot ")) break;
    }
    throw createLiveError(describeRefusal(reason));
  }

  private constructor(executable: string) {
    this.executable = executable;
    this.#helper = new Helper(executable, ["hub"]);
    const { stdout } = this.#helper.child;
    stdout.on("data", (bytes: Buffer) => this.#read(bytes));
    this.#started = new Promise((resolve) => stdout.once("data", () => resolve()));
  }

  get pid(): number {
    return this.#helper.child.pid as number;
  }

  /** True if it has the privileges of root on the real machine, which ext4 needs. */
  get isPrivileged(): boolean {
    return this.#numbers[0] === 1;
  }

  /** The path of a file of the run, inside its namespaces. These files are in memory, and end with the run. */
  locate(name: string): string {
    return `${WORK_FOLDER}/${name}`;
  }

  /** The path of the same file for this process. */
  reach(name: string): string {
    return `/proc/${this.pid}/root${this.locate(name)}`;
  }

  /** Each boot has a new interface, so that none gets the frames of another. */
  takeIndex(): number {
    return ++this.#lastIndex;
  }

  send(index: number, frame: Buffer): void {
    const header = Buffer.allocUnsafe(HEADER_BYTES);
    header.writeUInt32LE(frame.length, 0);
    header.writeUInt32LE(index, 4);
    this.#helper.child.stdin.write(Buffer.concat([header, frame]));
  }

  /** @returns the number of frames that its socket had no room for. */
  async close(): Promise<number> {
    this.onFrame = undefined;
    this.#helper.child.stdin.end();
    await this.#helper.ended;
    return this.#numbers[1] ?? 0;
  }

  #read(bytes: Buffer): void {
    let rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    while (rest.length >= HEADER_BYTES) {
      const length = rest.readUInt32LE(0);
      const index = rest.readUInt32LE(4);
      const end = HEADER_BYTES + (index === 0 ? 0 : length);
      if (rest.length < end) break;
      if (index === 0) this.#numbers.push(length);
      else this.onFrame?.(index, rest.subarray(HEADER_BYTES, end));
      rest = rest.subarray(end);
    }
    this.#rest = rest;
  }
}

/** @param reason  The words of native/live. */
export function describeRefusal(reason: string): string {
  return `A live run needs user, network and mount namespaces on Linux 5.12 or later, and this machine refuses them (${reason}). Allow user namespaces, or use a virtual machine; a container usually has none.`;
}
