import { ScenarioError } from "../../lab/scenario/problems.ts";
import { WorkerLostError, type Executor } from "./executor.ts";
import { RunIndex, type RunRange, type SweepPlan } from "./plan.ts";
import type { RunNumber } from "../../examine/failure/failure.ts";
import type { IncidentEvent, RunEvent } from "./run-batch.ts";
import type { BatchResult } from "./statistics.ts";
import type { SentFinding, ShrinkJob, ShrinkNews } from "./worker-process.ts";
import { decodeTrace } from "../../trace/codec.ts";
import type { SearchFinding } from "./shrink-failures.ts";
import { Worker, type WorkerOptions, type WorkerOutcome } from "./worker.ts";

interface PoolOptions extends WorkerOptions {
  readonly plan: SweepPlan;
  readonly isBailing?: boolean | undefined;
  readonly workers: number;
  /** A worker that has run the scenarios already, and is warm. */
  readonly first?: Worker | undefined;
  /** Reports a worker that ended unexpectedly; another one repeats its runs. */
  readonly onLost?: (text: string) => void;
  readonly onIncident?: (incident: IncidentEvent) => void;
}

/** Time limit for a run to react to a stop, real ms. */
const STOP_GRACE_MS = 1_300;
/** A search loses only the current run with its worker. */
const SEARCH_GRACE_MS = 800;
/** Attempts for each batch. */
const TRIES = 2;

/**
 * Runs batches, and shrinks failures, in separate processes. Threads would not do: a run patches the globals of its process, and running out
 * of memory ends the whole process.
 */
export class WorkerPool implements Executor {
  readonly width: number;
  /** The batches of a search are single runs, so that a finding never waits long for a worker. */
  readonly batchMax: number | undefined;
  readonly #options: PoolOptions;
  readonly #idle: Worker[] = [];
  readonly #all = new Set<Worker>();
  /** Work that waits for a worker, and the number of those that are free or not yet started. */
  readonly #queue: (() => void)[] = [];
  #free: number;
  readonly #shrinking = new Set<Worker>();
  /** The worker of each failed run of a search. It still has that run, which another one would have to repeat. */
  readonly #finders = new Map<RunNumber, { readonly worker: Worker; readonly batch: Promise<unknown> }>();
  #isStopped = false;
  #isClosed = false;
  #graceTimer: NodeJS.Timeout | undefined;

  constructor(options: PoolOptions) {
    this.#options = options;
    this.width = options.workers;
    this.#free = options.workers;
    this.batchMax = options.plan.plans === "search" ? 1 : undefined;
    if (options.first !== undefined) this.#idle.push(this.#start(options.first));
  }

  run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<BatchResult> {
    return this.#inTurn("push", () => this.#run(unit, onRun));
  }

  /**
   * Shrinks a failure in the worker that found it, or else in the next free one. The search for a cause goes before all
   * work that waits, and a later stage after it.
   *
   * @param limitMs  Real time after which the smallest scenario so far is explained.
   * @returns `undefined` if it did not fail so again, or if its worker ended.
   */
  shrink(
    job: ShrinkJob,
    limitMs: number | undefined,
    onNews: (news: ShrinkNews) => void,
  ): Promise<SearchFinding | undefined> {
    return this.#inTurn(job.goal === "cause" ? "unshift" : "push", async () => {
      const finder = this.#finders.get(job.failure.place);
      // It reports a failure just before its batch ends.
      await finder?.batch;
      if (this.#isClosed) return undefined;
      const worker = this.#takeIdle(finder?.worker);
      const timer = limitMs === undefined ? undefined : setTimeout(() => worker.send({ type: "enough" }), limitMs);
      this.#shrinking.add(worker);
      const outcome = await worker.work({ type: "shrink", job }, (message) => {
        if (message.type === "smaller" || message.type === "explaining") onNews(message);
      });
      clearTimeout(timer);
      this.#shrinking.delete(worker);
      if ("reason" in outcome) {
        this.#all.delete(worker);
        this.#reportLoss(`A worker process exited while it shrank seed ${job.failure.seed} (${outcome.reason}).`);
        return undefined;
      }
      this.#idle.push(worker);
      return outcome.type === "shrunk" && outcome.finding !== undefined ? receiveFinding(outcome.finding) : undefined;
    });
  }

  /**
   * Gives a job to the worker that was free last, whose caches have the runs of the job before.
   *
   * @param title  Names the job in an error.
   * @returns `undefined` after {@link stop} or {@link close}.
   */
  ask(job: unknown, title: string, onProgress?: (progress: never) => void): Promise<unknown> {
    return this.#inTurn("push", async () => {
      const isStopped = (): boolean => this.#isStopped;
      for (let attempt = 1; !isStopped(); attempt++) {
        const worker = this.#takeIdle();
        const outcome = await worker.work({ type: "job", job }, (message) => {
          if (message.type === "progress") onProgress?.(message.progress as never);
        });
        if (!("reason" in outcome)) {
          this.#idle.push(worker);
          return outcome.type === "answered" ? outcome.answer : undefined;
        }
        this.#all.delete(worker);
        if (isStopped()) break;
        const text = `A worker process exited in ${title} (${outcome.reason})`;
        if (outcome.problems !== undefined) throw new ScenarioError(outcome.problems);
        if (outcome.isFinal || attempt >= TRIES) throw new WorkerLostError(`${text}.`);
        this.#options.onLost?.(`${text}. Another one repeats that run.`);
      }
      return undefined;
    });
  }

  #takeIdle(preferred?: Worker): Worker {
    const index = preferred === undefined ? -1 : this.#idle.indexOf(preferred);
    return this.#idle.splice(index, 1)[0] ?? this.#start();
  }

  #reportLoss(text: string): void {
    if (!this.#isClosed) this.#options.onLost?.(text);
  }

  get isInterrupted(): boolean {
    return this.#isClosed;
  }

  /** A pool with new workers. A signal to the process group may have ended the servers of these. */
  renew(): WorkerPool {
    return new WorkerPool({ ...this.#options, first: undefined });
  }

  /** Ends all shrinking at once, and starts no more work. */
  interrupt(): void {
    this.stop();
    this.#isClosed = true;
    for (const worker of this.#shrinking) worker.kill();
  }

  async #inTurn<Result>(place: "push" | "unshift", work: () => Promise<Result>): Promise<Result> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#queue[place](resolve));
    try {
      return await work();
    } finally {
      const next = this.#queue.shift();
      if (next === undefined) this.#free++;
      else next();
    }
  }

  async #run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<BatchResult> {
    const nothing = { ...unit, to: unit.from, tallies: {}, failures: [] };
    const isStopped = (): boolean => this.#isStopped;
    if (isStopped()) return nothing;
    // A second worker reports the same runs again; listeners receive each run once.
    const reported = new Set<RunNumber>();
    const once = (run: RunEvent): void => {
      if (!reported.has(run.place)) onRun(run);
      reported.add(run.place);
    };
    for (let attempt = 1; ; attempt++) {
      const worker = this.#takeIdle();
      const batch: Promise<WorkerOutcome> = worker.work({ type: "unit", unit }, (message) => {
        if (message.type === "incident") this.#options.onIncident?.(message.incident);
        if (message.type !== "run") return;
        if (message.run.drafts !== undefined) this.#finders.set(message.run.place, { worker, batch });
        once(message.run);
      });
      const outcome = await batch;
      if (!("reason" in outcome)) {
        this.#idle.push(worker);
        return outcome.type === "done" ? outcome.part : nothing;
      }
      this.#all.delete(worker);
      // A stopped pool starts no new workers.
      if (isStopped()) return nothing;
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
    const killLate = (): void => {
      for (const worker of this.#all) if (!this.#shrinking.has(worker) && !this.#idle.includes(worker)) worker.kill();
    };
    this.#graceTimer = setTimeout(killLate, this.batchMax === undefined ? STOP_GRACE_MS : SEARCH_GRACE_MS);
  }

  /** Ends all workers. Work that still runs or waits ends as after {@link stop}: it is neither reported as lost nor repeated. */
  async close(): Promise<void> {
    this.#isStopped = true;
    this.#isClosed = true;
    clearTimeout(this.#graceTimer);
    await Promise.all([...this.#all].map((worker) => worker.end()));
  }

  #start(given?: Worker): Worker {
    if (this.#isClosed) throw new Error("The pool is closed.");
    const worker = given ?? new Worker(this.#options);
    worker.send({ type: "plan", plan: this.#options.plan, isBailing: this.#options.isBailing });
    this.#all.add(worker);
    if (this.#isStopped) worker.send({ type: "stop" });
    return worker;
  }
}

function receiveFinding({ result, trace: bytes, origins, ...finding }: SentFinding): SearchFinding {
  const trace = decodeTrace(Buffer.from(bytes, "base64"));
  if (origins !== undefined) trace.origins = origins;
  return { ...finding, run: { result, trace } };
}

function nameOf(plan: SweepPlan, place: RunNumber): string {
  const places = new RunIndex(plan);
  return `${plan.scenarios[places.resolveScenario(place)]?.name ?? "?"} seed ${places.seedOf(place)}`;
}
