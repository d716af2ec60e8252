// Watches the Node.js processes of the user's command by their pulses, and ends them.
import type { ChildProcess } from "node:child_process";
import { mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { PULSE_MS, PULSES, type Pulse } from "./events.ts";

/** Time between SIGTERM and SIGKILL. */
const GRACE_MS = 3_000;
const POLL_MS = 50;

export class CommandWatch {
  readonly #folder: string;
  /** Processes that were seen to be gone. The system may give their ids to others. */
  readonly #ended = new Set<number>();
  #activeAt = Date.now();

  constructor(recording: string) {
    mkdirSync((this.#folder = join(recording, PULSES)));
  }

  get hasRequest(): boolean {
    return this.#readTime("request") > 0;
  }

  /** True once a store has turned out to be too large. */
  get hasRefusal(): boolean {
    return this.#readTime("refusal") > 0;
  }

  /** The time in ms since a process last worked or sent a request. One that misses its pulse is blocked by work. */
  measureIdle(): number {
    const now = Date.now();
    const pulses = this.#listAlive().map((pid) => this.#readTime(`${pid}`));
    const isBlocked = pulses.some((time) => now - time > 2 * PULSE_MS);
    this.#activeAt = Math.max(this.#activeAt, this.#readTime("busy"), this.#readTime("request"), isBlocked ? now : 0);
    return now - this.#activeAt;
  }

  /** Signals each process, because npm and shells do not pass a signal on to all that they started. */
  async end(child: ChildProcess): Promise<void> {
    const send = (signal: NodeJS.Signals): void => {
      for (const pid of this.#listAlive()) if (pid !== child.pid) signalProcess(pid, signal);
      child.kill(signal);
    };
    const isRunning = (): boolean => (child.exitCode ?? child.signalCode) === null || this.#listAlive().length > 0;
    send("SIGTERM");
    for (let waited = 0; waited < GRACE_MS && isRunning(); waited += POLL_MS)
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    send("SIGKILL");
  }

  #listAlive(): number[] {
    const known = readdirSync(this.#folder).map(Number);
    for (const pid of known) if (pid > 0 && !this.#ended.has(pid) && !signalProcess(pid, 0)) this.#ended.add(pid);
    return known.filter((pid) => pid > 0 && !this.#ended.has(pid));
  }

  #readTime(name: Pulse): number {
    return statSync(join(this.#folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  }
}

/** @returns false if the process is gone. */
function signalProcess(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
