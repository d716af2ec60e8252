import type { ChildProcess } from "node:child_process";
import type { Server } from "node:net";
import type { Clock } from "../../../ports/clock.ts";
import { assert } from "../../../ports/errors.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Scheduler } from "../../../ports/scheduler.ts";
import { AsyncContexts } from "./async-contexts.ts";
import { Border } from "./border.ts";
import { ProcessTimers } from "./clock/process-timers.ts";
import { TimeZone } from "./clock/time-zone.ts";
import { Timeline } from "./clock/timeline.ts";
import { PolledClock } from "./clock/waiting.ts";
import { EventLoop } from "./event-loop.ts";
import { ThreadPool } from "./thread-pool.ts";
import type { Probes, VariableWatcher } from "./variable-watcher.ts";

export type OutputName = "stdout" | "stderr";

/** Runs work outside the node: its calls are not intercepted, and its async work does not belong to the node. */
export type Outside = <T>(work: () => T) => T;

/** Normalized options of `ChildProcess.prototype.spawn`. */
export interface SpawnOptions {
  readonly file: string;
  /** Begins with the program's name. */
  readonly args?: readonly string[];
  readonly cwd?: string | undefined;
  /** The variables that the caller gave, if any. */
  readonly env?: object | null;
  readonly stdio?: unknown;
  readonly serialization?: "json" | "advanced";
}

/** State of one process that all {@link ApiModule}s share. */
export class NodeProcess {
  /** Its timers keep the process alive while they are armed. */
  readonly env: NodeEnv;
  /** The ports as the node supplied them. */
  readonly ports: NodeEnv;
  readonly loop: EventLoop;
  readonly outside: Outside;
  /** `process.env`. The machine's own variables are not in it. */
  variables: Record<string, string> = {};
  /** `process.emitWarning` of the program. */
  emitWarning: (...args: readonly unknown[]) => void = () => undefined;
  cwd = "/";
  border = new Border();
  umask = 0o22;
  /** Folder on the host of the file that it runs, if it runs one. */
  programFolder: string | undefined;
  variableWatchers: readonly VariableWatcher[] = [];
  /** Present if the run reads the variables of its program. */
  probes: Probes | undefined;
  /** Global object of a process that has one of its own. */
  globals: object = {};
  /** Receives each chunk that is written to standard output or error. */
  print: (stream: OutputName, text: string) => void = () => undefined;
  /** Starts a child process, if its command is Node.js with a script. @returns false for any other command. */
  startChild: (child: ChildProcess, options: SpawnOptions) => boolean = () => false;

  /** Called with each server of Node.js before it listens: `net.Server` and what extends it. */
  readonly beforeListen: ((server: Server) => void)[] = [];
  /** Callbacks that run when an event of the process has drained. */
  readonly afterEvent: (() => void)[] = [];
  /** Callbacks that release real resources when the process or the run ends. */
  readonly onEnd: (() => void)[] = [];

  readonly time: ProcessTime;
  /** Marks and measures of the program. */
  readonly timeline = new Timeline();
  readonly contexts = new AsyncContexts();
  readonly timers: ProcessTimers;
  readonly scheduler: Scheduler;
  readonly pool: ThreadPool;
  #zone: { readonly name: string | undefined; readonly zone: TimeZone } | undefined;

  constructor(env: NodeEnv, outside: Outside = (work) => work()) {
    this.ports = env;
    this.loop = new EventLoop(env.timers);
    const { scheduler } = env;
    assert(scheduler !== undefined, "the API of Node.js runs on a simulated process");
    this.scheduler = scheduler;
    const clock = new PolledClock(env.clock, scheduler);
    this.env = { ...env, clock, timers: this.loop };
    this.time = new ProcessTime(clock, env.clock);
    this.timers = new ProcessTimers({
      timers: this.loop,
      contexts: this.contexts,
      warn: (...args) => this.emitWarning(...args),
      readMs: () => env.clock.monotonic(),
    });
    const { loop, contexts, variables } = this;
    this.pool = new ThreadPool({ loop, contexts, variables, random: scheduler.random });
    this.afterEvent.push(() => {
      clock.readings = 0;
      this.timers.chainLength = 0;
    });
    this.outside = outside;
  }

  /** The same object for all processes of one run. */
  get run(): object | undefined {
    return this.ports.machine?.names;
  }

  get timeZone(): TimeZone {
    const name = this.variables["TZ"];
    if (this.#zone === undefined || this.#zone.name !== name) this.#zone = { name, zone: TimeZone.of(name) };
    return this.#zone.zone;
  }
}

/** Time between the start of Node.js and a program's first line, µs: no program ever sees a clock at zero. */
const RUNTIME_START_US = 25_000;

/** Time readings of one process. */
class ProcessTime {
  readonly #clock: Clock;
  readonly #unpolled: Clock;
  readonly #startUs: number;
  #origin: number | undefined;

  /** To be made when the process starts. @param unpolled  The same clock, without the cost of a reading. */
  constructor(clock: Clock, unpolled: Clock) {
    this.#unpolled = unpolled;
    this.#clock = clock;
    this.#startUs = this.#machineUs();
  }

  /** Since the machine booted, integer µs. */
  sinceBootUs(): number {
    return this.#machineUs() + RUNTIME_START_US;
  }

  /** The same with the time for which the machine was suspended, as in Linux's /proc/uptime. */
  uptimeUs(): number {
    return this.sinceBootUs() + (this.#clock.suspendedMicros?.() ?? 0);
  }

  /** Since the process began, ms with a fraction. */
  now(): number {
    return (this.sinceBootUs() - this.#startUs) / 1_000;
  }

  /** As {@link now}, for the simulator. It does not count as a reading of the program. */
  peek(): number {
    return (this.#machineUs(this.#unpolled) + RUNTIME_START_US - this.#startUs) / 1_000;
  }

  /** Start of the process, ms since the Unix epoch, by the wall clock at the first read. */
  get origin(): number {
    this.#origin ??= this.#clock.wall() - this.now();
    return this.#origin;
  }

  #machineUs(clock = this.#clock): number {
    return clock.monotonicMicros?.() ?? clock.monotonic() * 1_000;
  }
}
