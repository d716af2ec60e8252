import type { Server } from "node:net";
import type { Clock } from "../../../system/ports/clock.ts";
import type { NodeEnv } from "../../../system/ports/node.ts";
import { AsyncContexts } from "./async-contexts.ts";
import { ProcessTimers } from "./clock/process-timers.ts";
import { Timeline } from "./clock/timeline.ts";

export type OutputName = "stdout" | "stderr";

/** Runs work as the runtime's own: no call in it is trapped, and nothing that it begins belongs to the node. */
export type Outside = <T>(work: () => T) => T;

/** One process as the runtime's API shows it to its program: what all {@link Area}s share. */
export class NodeProcess {
  readonly env: NodeEnv;
  readonly outside: Outside;
  /** `process.env`. The machine's own variables are not in it. */
  readonly variables: Record<string, string> = { TZ: "UTC", LANG: "en_US.UTF-8", NODE_ENV: "test" };
  cwd = "/";
  /** Global object of a process that has one of its own. */
  globals: object = {};
  /** Takes what was written to standard output and error, in pieces as they were written. */
  print: (stream: OutputName, text: string) => void = () => undefined;

  /** Called with each server of the runtime before it listens: `net.Server` and what extends it. */
  readonly beforeListen: ((server: Server) => void)[] = [];
  /** Called when the process has ended, or the simulation: gives back what the runtime would keep for it. */
  readonly onEnd: (() => void)[] = [];

  readonly time: ProcessTime;
  /** Marks and measures of the program. */
  readonly timeline = new Timeline();
  readonly contexts = new AsyncContexts();
  readonly timers: ProcessTimers;

  constructor(env: NodeEnv, outside: Outside = (work) => work()) {
    this.env = env;
    this.time = new ProcessTime(env.clock);
    this.timers = new ProcessTimers(env.timers, this.contexts);
    this.outside = outside;
  }
}

/** Time between the start of the runtime and a program's first line, µs: no program ever sees a clock at zero. */
const RUNTIME_START_US = 25_000;

/** The time of one process as the runtime's API counts it. */
class ProcessTime {
  readonly #clock: Clock;
  readonly #startUs: number;
  #origin: number | undefined;

  /** To be made when the process starts. */
  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startUs = this.#machineUs();
  }

  /** Since the machine booted, integer µs. */
  sinceBootUs(): number {
    return this.#machineUs() + RUNTIME_START_US;
  }

  /** Since the process began, ms with a fraction. */
  now(): number {
    return (this.sinceBootUs() - this.#startUs) / 1_000;
  }

  /** When the process began, ms since the Unix epoch, by the wall clock as it was when first asked. */
  get origin(): number {
    this.#origin ??= this.#clock.wall() - this.now();
    return this.#origin;
  }

  #machineUs(): number {
    return this.#clock.monotonicMicros?.() ?? this.#clock.monotonic() * 1_000;
  }
}
