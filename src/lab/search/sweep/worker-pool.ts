import { fork, type ChildProcess } from "node:child_process";
import { ScenarioError, type Problem } from "../../scenario/problems.ts";
import { WorkerLostError, type Executor } from "./executor.ts";
import { RunIndex, type RunNumber, type RunRange, type SweepPlan } from "./plan.ts";
import { runBatch, type RunEvent, type SweepSource } from "./run-batch.ts";
import type { BatchResult } from "./statistics.ts";

/** Messages to a worker process. It ends when the channel closes. */
type ToWorker =
  | { readonly type: "plan"; readonly plan: SweepPlan }
  | { readonly type: "unit"; readonly unit: RunRange }
  /** Ends the batch before its next run. */
  | { readonly type: "stop" };

/** Messages from a worker process. */
type FromWorker =
  | { readonly type: "start"; readonly place: RunNumber }
  | { readonly type: "run"; readonly run: RunEvent }
  | { readonly type: "done"; readonly part: BatchResult }
  /** It failed, and exits. */
  | { readonly type: "broken"; readonly message: string; readonly problems?: readonly Problem[] };

interface PoolOptions {
  readonly plan: SweepPlan;
  readonly workers: number;
  /** The script of a worker, which calls `serveUnits`. */
  readonly script: string;
  /** Reports a worker that ended unexpectedly; another one repeats its runs. */
  readonly onLost?: (text: string) => void;
}

/**
 * Every processor has a worker, so none is left for the collector. Most of what a run allocates is young when it dies.
 * The rest is collected when the heap has grown by half, where V8 would wait until it is four times as large.
 */
const WORKER_FLAGS = ["--max-semi-space-size=32", "--single-threaded-gc", "--heap-growing-percent=50"];
/** Time limit for a run to react to a stop, real ms. */
const STOP_GRACE_MS = 3_000;
/** Attempts for each batch. */
const TRIES = 2;

/**
 * Runs batches in separate processes. Threads would not do: a run patches the globals of its process, and running out
 * of memory ends the whole process.
 */
export class WorkerPool implements Executor {
  readonly width: number;
  readonly #options: PoolOptions;
  readonly #idle: Worker[] = [];
  readonly #all = new Set<Worker>();
  #isStopped = false;
  #isClosed = false;
  #graceTimer: NodeJS.Timeout | undefined;

  constructor(options: PoolOptions) {
    this.#options = options;
    this.width = options.workers;
  }

  async run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<BatchResult> {
    // A second worker reports the same runs again; listeners receive each run once.
    const reported = new Set<RunNumber>();
    const once = (run: RunEvent): void => {
      if (!reported.has(run.place)) onRun(run);
      reported.add(run.place);
    };
    for (let attempt = 1; ; attempt++) {
      const worker = this.#idle.pop() ?? this.#start();
      const outcome = await worker.run(unit, once);
      if ("part" in outcome) {
        this.#idle.push(worker);
        return outcome.part;
      }
      this.#all.delete(worker);
      // A stopped pool starts no new workers.
      if (this.#isStopped) return { ...unit, to: unit.from, tallies: {}, failures: [] };
      const place =
        outcome.place === undefined ? "while it started" : `in ${nameOf(this.#options.plan, outcome.place)}`;
      const text = `A worker process exited ${place} (${outcome.reason})`;
      if (outcome.problems !== undefined && outcome.place !== undefined) throw new ScenarioError(outcome.problems);
      if (outcome.isFinal) throw new WorkerLostError(outcome.reason, { isRefusal: outcome.place === undefined });
      if (attempt >= TRIES) throw new WorkerLostError(`${text}, twice.`);
      this.#options.onLost?.(`${text}. Another one repeats its runs.`);
    }
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const worker of this.#all) worker.send({ type: "stop" });
    this.#graceTimer = setTimeout(() => {
      for (const worker of this.#all) worker.kill();
    }, STOP_GRACE_MS);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#graceTimer);
    await Promise.all([...this.#all].map((worker) => worker.end()));
  }

  #start(): Worker {
    if (this.#isClosed) throw new Error("The pool is closed.");
    const worker = new Worker(this.#options.script, this.#options.plan);
    this.#all.add(worker);
    if (this.#isStopped) worker.send({ type: "stop" });
    return worker;
  }
}

function nameOf(plan: SweepPlan, place: RunNumber): string {
  const places = new RunIndex(plan);
  return `${plan.scenarios[places.resolveScenario(place)]?.name ?? "?"} seed ${places.seedOf(place)}`;
}

type WorkerOutcome =
  | { readonly part: BatchResult }
  /** The worker ended. It is final if the worker reported an error that a retry would repeat. */
  | {
      readonly reason: string;
      readonly isFinal: boolean;
      readonly problems?: readonly Problem[] | undefined;
      readonly place: RunNumber | undefined;
    };

class Worker {
  readonly #child: ChildProcess;
  #ended: WorkerOutcome | undefined;
  #onOutcome: ((outcome: WorkerOutcome) => void) | undefined;
  #onRun: ((run: RunEvent) => void) | undefined;
  #place: RunNumber | undefined;

  constructor(script: string, plan: SweepPlan) {
    const execArgv = [...WORKER_FLAGS, ...(script.endsWith(".ts") ? ["--import", "jiti/register"] : [])];
    this.#child = fork(script, [], { execArgv, stdio: ["ignore", "ignore", "inherit", "ipc"] });
    this.#child.on("message", (message: FromWorker) => {
      this.#receive(message);
    });
    this.#child.on("error", (error) => {
      this.#lose(error.message, false);
    });
    this.#child.on("exit", (code, signal) => {
      this.#lose(signal ?? `exit ${String(code)}`, false);
    });
    this.send({ type: "plan", plan });
  }

  run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<WorkerOutcome> {
    return new Promise((resolve) => {
      if (this.#ended !== undefined) {
        resolve(this.#ended);
        return;
      }
      this.#onOutcome = resolve;
      this.#onRun = onRun;
      this.#place = undefined;
      this.send({ type: "unit", unit });
    });
  }

  send(message: ToWorker): void {
    // A child that is going away says so by itself.
    if (this.#child.connected) this.#child.send(message, () => undefined);
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }

  end(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return Promise.resolve();
    return new Promise((resolve) => {
      this.#child.once("exit", () => {
        resolve();
      });
      if (this.#child.connected) this.#child.disconnect();
      else this.kill();
    });
  }

  #receive(message: FromWorker): void {
    if (message.type === "start") this.#place = message.place;
    else if (message.type === "run") this.#onRun?.(message.run);
    else if (message.type === "done") this.#send({ part: message.part });
    else this.#lose(message.message, true, message.problems);
  }

  #lose(reason: string, isFinal: boolean, problems?: readonly Problem[]): void {
    this.#ended ??= { reason, isFinal, problems, place: this.#place };
    this.#send(this.#ended);
  }

  #send(outcome: WorkerOutcome): void {
    const send = this.#onOutcome;
    this.#onOutcome = undefined;
    send?.(outcome);
  }
}

/**
 * Main loop of a worker process: receives a plan, and then runs one batch at a time until its parent disconnects.
 *
 * @param open  Loads the plan's scenarios.
 */
export function serveBatches(open: (plan: SweepPlan) => Promise<SweepSource>): void {
  const controller = new AbortController();
  let source: Promise<SweepSource> | undefined;
  const send = (message: FromWorker): void => {
    process.send?.(message);
  };
  const answer = async (message: ToWorker): Promise<void> => {
    if (message.type === "stop") controller.abort(130);
    else if (message.type === "plan") await (source = open(message.plan));
    else if (source !== undefined) {
      const part = await runBatch(await source, message.unit, {
        signal: controller.signal,
        onStart: (place) => send({ type: "start", place }),
        onRun: (run) => send({ type: "run", run }),
      });
      send({ type: "done", part });
    }
  };
  // A signal from the terminal reaches the whole group; the parent decides what ends.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => undefined);
  process.on("disconnect", () => process.exit(0));
  process.on("message", (message: ToWorker) => {
    void answer(message).catch((error: unknown) => {
      const problems = error instanceof ScenarioError ? { problems: error.problems } : {};
      send({ type: "broken", message: error instanceof Error ? error.message : String(error), ...problems });
      process.disconnect();
    });
  });
}
