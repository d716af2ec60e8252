// The simulator's half of native/command/further.c: processes that `exec` starts beside the program of a guest.
//
// Set-up commands, health checks, the fault `exec` and the shell are all such processes.
import type { Exec, ExecRequest, MachineAccess, StartChanges } from "../../ports/exec.ts";
import { CHUNK, type Request, type Reply } from "../process/channel.ts";

/** The id of a reply `logs` has the stream in its two low bits, and the number of an exec process above them. */
const STREAM_BITS = 2;
const STDERR = 2;
/** The low bits of a status from `wait` hold the signal that ended the process, and a shell adds 128 to that. */
const SIGNAL_BITS = 127;
const SIGNAL_EXIT_BASE = 128;
/** The exit code of a shell for a program that it cannot run. */
const EXIT_NOT_EXECUTABLE = 126;
/** The limit of a list in native/command/command.h. */
const WORDS_MAX = 4_000;

export interface ExecWords {
  /** The id of its user and those of its groups, separated by colons. Empty for the user of the program. */
  readonly user: string;
  readonly args: readonly string[];
  /** The variables in which it differs from the program. */
  readonly variables: readonly string[];
}

export interface ExecOptions {
  readonly isDiskNew: boolean;
  readonly mainPid: number;
  /** Fills in the placeholders of a request. */
  expand(request: ExecRequest): ExecWords;
  /** Writes the settings that the held program reads at its release. */
  change(changes: StartChanges): void;
}

export interface ExecHost {
  /** Keeps a request for the guest's next turn. */
  request(request: Request): void;
  /** Runs the guest until it waits. */
  settle(): void;
}

export class ExecProcesses implements MachineAccess {
  readonly #options: ExecOptions;
  readonly #host: ExecHost;
  /** The request of each number, from 1 on. It stays after its exit, because a child may still print. */
  readonly #execs: ExecRequest[] = [];
  #threads: Reply[] = [];

  constructor(options: ExecOptions, host: ExecHost) {
    this.#options = options;
    this.#host = host;
  }

  get isDiskNew(): boolean {
    return this.#options.isDiskNew;
  }

  get mainPid(): number {
    return this.#options.mainPid;
  }

  exec(exec: ExecRequest): Exec {
    const id = this.#execs.push(exec);
    const { user, args, variables } = this.#options.expand(exec);
    const words = [user, exec.cwd ?? "", ...args, ...variables];
    const bytes = Buffer.from(words.map((word) => `${word}\0`).join("")).toString("latin1");
    const isTooLarge = bytes.length > CHUNK || words.length > WORDS_MAX;
    if (isTooLarge || words.some((word) => word.includes("\0"))) {
      const problem = isTooLarge ? `more than ${CHUNK} bytes or ${WORDS_MAX} words` : "a zero byte";
      exec.onOutput("stderr", `The arguments and variables have ${problem}.\n`);
      exec.onExit(EXIT_NOT_EXECUTABLE);
    } else this.#send({ type: "spawn", id, a: args.length, x: BigInt(exec.onRead !== undefined), bytes });
    return {
      signal: (signal) => this.#send({ type: "signal-exec", id, a: signal }),
      write: (input) => {
        let at = 0;
        do this.#host.request({ type: "input", id, bytes: input.slice(at, (at += CHUNK)) });
        while (at < input.length);
        this.#host.settle();
      },
    };
  }

  signal(signal: number): void {
    this.#send({ type: "signal", a: signal });
  }

  release(changes: StartChanges): void {
    this.#options.change(changes);
    this.#send({ type: "release" });
  }

  /** The replies `has-thread` of all threads of the machine. They hold real addresses and ids, which must reach no record. */
  listThreads(): Reply[] {
    this.#threads = [];
    this.#send({ type: "list-threads" });
    return this.#threads;
  }

  /** @returns true if the reply concerns an exec process. */
  take(reply: Reply): boolean {
    const { type, id, a: status, bytes } = reply;
    if (type === "logs" && id >> STREAM_BITS > 0)
      this.#find(id >> STREAM_BITS).onOutput((id & STDERR) === 0 ? "stdout" : "stderr", bytes);
    else if (type === "finishes")
      this.#find(id).onExit((status & SIGNAL_BITS) === 0 ? status >> 8 : SIGNAL_EXIT_BASE + (status & SIGNAL_BITS));
    else if (type === "reads") this.#find(id).onRead?.();
    else if (type === "has-thread") this.#threads.push(reply);
    else return false;
    return true;
  }

  #find(id: number): ExecRequest {
    return this.#execs[id - 1] as ExecRequest;
  }

  #send(request: Request): void {
    this.#host.request(request);
    this.#host.settle();
  }
}
