// The kernel: a discrete-event loop over integer virtual microseconds.
//
// Models: one total order of events, (time, sequence of scheduling), and named random streams derived from one seed. An
// event includes all microtasks and ticks that it causes.
// Omits: parallelism. Handling an event takes no virtual time; `process/busy-time.ts` models code that does. The kernel
// knows no nodes and no network.

import type { Micros, RecordId } from "../../trace/record.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { chooseDrain, drainTicks, inTurn, inTurns, type DrainMode } from "../node/patches/drain.ts";
import type { NonDeterministicCall, Shim, Shims } from "../node/patches/calls.ts";
import { sandbox } from "../node/patches/sandbox.ts";
import type { EventQueue } from "./event-queue.ts";
import { KernelError } from "./kernel-error.ts";
import { CalendarQueue } from "./calendar-queue.ts";
import { createPlaceholder } from "../node/patches/placeholders.ts";
import { realTurns } from "../node/patches/real-turns.ts";
import { realTimeMs } from "../node/patches/thread-time.ts";
import { limitedTurn, type TimedResult } from "../node/patches/time-limit.ts";
import type { AuthorListener } from "../node/patches/assertion-patches.ts";

export { KernelError } from "./kernel-error.ts";

export type EventHandler = (a: number, b: number, payload: unknown) => void;

/** Owner of code that runs inside the simulation: a process or a machine. */
export interface ExecutionContext {
  /** Name for errors: the node's id. */
  readonly name: string;
  /** Simulated versions of non-deterministic calls. Without them, each such call fails the run. */
  readonly shims?: Shims | undefined;
  /** Receives what its code asserts. */
  readonly author?: AuthorListener | undefined;
  /** Receives uncaught errors and unhandled rejections of its code. */
  onError(error: unknown, isRejection?: boolean): void;
  /** Shims for a diagnostic run, see {@link KernelOptions.onNonDeterministicCall}; absent without a process. */
  readonly fallbackShims?: Shims | undefined;
}

/** Makes a run follow the real clock. */
export interface Pacer {
  /** Hands out only the events that are due, each with the time at which it really runs. */
  readonly queue: EventQueue;
  /** Awaited before the first event. */
  start(kernel: Kernel): Promise<void>;
  /** Waits until more events may be due. @returns false once the time `until` has come. */
  waitForTurn(until: Micros): Promise<boolean>;
}

export interface KernelOptions {
  readonly trace: TraceWriter;
  /** @internal Present in a live run. */
  readonly pacer?: Pacer;
  /** Limit on the events of a run. Default 100 million. */
  readonly maxEvents?: number;
  /** Limit on the events at one simulated time. Default 300,000. */
  readonly eventsAtOnceMax?: number;
  /** CPU time limit of one event, ms. Default 30,000. */
  readonly hangMs?: number;
  /** Real time that an event may take for each ms of {@link hangMs}, on a busy machine. Default 1. */
  readonly timeoutFactor?: number;
  /** Forces a drain mode, for the test that both give equal digests. By default a self-test selects it. */
  readonly drain?: DrainMode;
  /** Limit on the events between two turns of the real event loop. Default 65,536; fewer if events are slow. */
  readonly batchEvents?: number;
  /** Awaited after each batch, so that callbacks of real I/O can arrive during the run. */
  readonly betweenBatches?: () => Promise<void>;
  /** Receives the simulated time between batches. */
  readonly onTime?: (now: Micros) => void;
  /**
   * Makes this a diagnostic run, which reports each non-deterministic call and continues. A read returns the real
   * value; any other call gets a placeholder ({@link createPlaceholder}). Verdicts of such a run mean nothing.
   */
  readonly onNonDeterministicCall?: (call: LocatedCall) => void;
}

/** A {@link NonDeterministicCall} with its position in the run. */
export interface LocatedCall extends NonDeterministicCall {
  readonly timeUs: Micros;
  /** The record during whose handling the call was made; −1 for none. */
  readonly record: RecordId;
}

/** Limit on the events of a batch. Between batches the real event loop handles signals and progress. */
const BATCH_EVENTS = 65_536;
/** Real time after which a batch starts no further event, ms. A timeout therefore concerns only the last event. */
const BATCH_MS = 100;
/** Events between two readings of the real clock, for programs without shims, whose events take microseconds. */
const EVENTS_A_READING = 32;
export const HANG_MS = 30_000;
/** The timeout is real time, of which even a quiet machine gives the thread only a share. */
const TIMEOUT_MARGIN = 1.25;
export const EVENTS_MAX = 100_000_000;
export const EVENTS_AT_ONCE_MAX = 300_000;
/** Number of immediates that are queued at once in the drain mode `turn`. */
const TURNS = 1_024;

/**
 * The discrete-event loop. It advances virtual time, dispatches events, and drains the microtasks of each event before
 * the next one.
 */
export class Kernel {
  readonly trace: TraceWriter;
  /** Virtual time of the event being handled. */
  now: Micros = 0;
  /** Events handled so far. */
  events = 0;
  /** After the run: members of built-in objects whose changes could not be kept to one process. */
  sharedBuiltins: readonly string[] = [];
  readonly #queue: EventQueue;
  readonly #pacer: Pacer | undefined;
  readonly #handlers: EventHandler[] = [];
  readonly #maxEvents: number;
  readonly #hangMs: number;
  readonly #timeoutFactor: number;
  readonly #eventsAtOnceMax: number;
  readonly #batchEvents: number;
  /** Real time at which the current batch ends, ms. */
  #batchEndMs = 0;
  /** Events handled at {@link now} so far. */
  #eventsAtOnce = 0;
  readonly #betweenBatches: (() => Promise<void>) | undefined;
  readonly #onTime: ((now: Micros) => void) | undefined;
  #mode: DrainMode | undefined;
  /** True if Node.js itself drains each event after its macrotask. */
  #drainsLater = false;
  /** The context that runs now, or ran last. */
  #latest: ExecutionContext | undefined;
  #isInside = false;
  /** The last event, if it left immediates in the real event loop. They run before the next event. */
  #unsettled: { readonly shims: Shims; readonly cause: RecordId } | undefined;
  #failure: Error | undefined;
  #suspension: (() => Promise<void>) | undefined;
  #prolongedUntil: Micros | undefined;
  #earlyEnd: Micros | undefined;
  /** Reason for the end of the run: it was stopped, or no event is left before its end time. */
  #ending: "stopped" | "at the end" | undefined;
  /** Receives errors of the current node; bound once, so that entering allocates nothing. */
  readonly #onError = (error: unknown, isRejection?: boolean): void => {
    if (this.#isInside) this.#latest?.onError(error, isRejection);
  };
  readonly #onNonDeterministicCall = (call: NonDeterministicCall): boolean | Shim => {
    const located: LocatedCall = { ...call, timeUs: this.now, record: this.trace.cause };
    if (this.#reportCall !== undefined) {
      this.#reportCall(located);
      const fallback = this.#latest?.fallbackShims;
      if (call.kind === "read" || fallback === undefined) return call.kind === "read";
      return createPlaceholder(call.api, fallback) ?? false;
    }
    const message = `Node "${call.node}" called ${call.api} at ${this.now} µs.`;
    const { isRefused: _isRefused, advice: _advice, ...facts } = located;
    this.fail(new KernelError("ESCAPE", message, facts));
    return false;
  };
  readonly #reportCall: KernelOptions["onNonDeterministicCall"];

  constructor(options: KernelOptions) {
    this.trace = options.trace;
    this.#pacer = options.pacer;
    this.#queue = options.pacer?.queue ?? new CalendarQueue();
    this.#maxEvents = options.maxEvents ?? EVENTS_MAX;
    this.#hangMs = options.hangMs ?? HANG_MS;
    this.#timeoutFactor = options.timeoutFactor ?? 1;
    this.#mode = options.drain;
    this.#reportCall = options.onNonDeterministicCall;
    this.#eventsAtOnceMax = options.eventsAtOnceMax ?? EVENTS_AT_ONCE_MAX;
    this.#batchEvents = options.batchEvents ?? BATCH_EVENTS;
    this.#betweenBatches = options.betweenBatches;
    this.#onTime = options.onTime;
  }

  get pending(): number {
    return this.#queue.size;
  }

  /** Registers an event handler. @returns the number by which events refer to it. */
  register(handler: EventHandler): number {
    return this.#handlers.push(handler) - 1;
  }

  /** Schedules an event at `time` ≥ now; equal times run in the order in which they were scheduled. */
  schedule(time: Micros, handler: number, a: number, b: number, payload?: unknown): void {
    // In a live run, a late event may find that the time of its successor has passed.
    if (!(time >= this.now) && this.#pacer === undefined)
      throw new KernelError("TIME_ORDER", `An event was scheduled at ${time} µs, before now.`, {
        time,
        now: this.now,
      });
    this.#queue.push(time, handler, a, b, payload);
  }

  /** True if an event is scheduled for exactly this time, which is later than now. */
  isTaken(time: Micros): boolean {
    return this.#queue.has(time);
  }

  /** Ends the run with an error after the current event. */
  fail(error: Error): void {
    this.#failure ??= error;
  }

  /** Ends the run in an orderly way after the current event. */
  stop(): void {
    if (this.#prolongedUntil === undefined) this.#ending = "stopped";
  }

  /** Gives the run a later end, before which {@link stop} has no effect. `undefined` takes that back. */
  prolong(until: Micros | undefined): void {
    this.#prolongedUntil = until;
  }

  /** Ends the current call of {@link run} as if it had been given this earlier time. */
  endAt(time: Micros): void {
    this.#earlyEnd = time;
  }

  /** Awaits work of the real machine after the current event. No virtual time passes meanwhile. */
  suspend(work: () => Promise<void>): void {
    this.#suspension = work;
  }

  /**
   * Runs `code` in a context and drains its promises and ticks, within the current event. Call it at most once an
   * event.
   *
   * @param cause The record that is being handled.
   */
  enter(context: ExecutionContext, cause: RecordId, code: () => void): void {
    this.begin(context, cause);
    try {
      code();
    } catch (error) {
      context.onError(error);
    }
    this.end();
  }

  /**
   * First half of {@link enter}, for hot paths: inline code is faster than a callback. The caller passes errors to the
   * context, and then calls {@link end}.
   */
  begin(context: ExecutionContext, cause: RecordId): void {
    if (this.#isInside) throw this.#nestedEntryError(context);
    this.#isInside = true;
    this.#latest = context;
    sandbox.node = context.name;
    sandbox.shims = context.shims;
    sandbox.author = context.author;
    if (context.shims !== undefined) sandbox.builtins?.enter(context.shims);
    this.trace.cause = cause;
  }

  /** Drains the pending microtasks and ticks of the context, and leaves it. */
  end(): void {
    if (this.#drainsLater) return;
    drainTicks(this.#onError);
    this.#leave();
  }

  #leave(): void {
    this.#isInside = false;
    sandbox.node = sandbox.author = undefined;
    const { shims } = sandbox;
    if (shims !== undefined) {
      shims.afterEvent?.();
      if (realTurns.arePending(shims)) this.#unsettled ??= { shims, cause: this.trace.cause };
      sandbox.shims = undefined;
    }
    this.trace.cause = -1;
    if (sandbox.failure === undefined) return;
    this.fail(sandbox.failure);
    sandbox.failure = undefined;
  }

  #nestedEntryError(context: ExecutionContext): KernelError {
    const message = `"${context.name}" was entered inside an event of "${this.#latest?.name ?? ""}".`;
    return new KernelError("NESTED_ENTRY", message, {});
  }

  /**
   * Runs every event up to and including `until`, then sets the time to it.
   *
   * @throws {KernelError} on a non-deterministic call, an event that never ends, or too many events.
   */
  async run(until: Micros): Promise<void> {
    if (this.#pacer !== undefined) return this.#runPaced(this.#pacer, until);
    sandbox.install();
    this.#ending = undefined;
    try {
      for (;;) {
        // Draining works only in a macrotask, so each batch starts in one.
        this.#mode ??= await inTurn(chooseDrain);
        this.#drainsLater = this.#mode === "turn";
        if (this.#drainsLater) await this.#runBatchInTurns(until);
        else
          this.#checkBatch(
            // The time limit turns an endless loop, even one of microtasks, into an error.
            await limitedTurn(this.#timeoutMs, () => {
              this.#runBatch(until);
            }),
          );
        if (this.#unsettled !== undefined) await this.#settle(this.#unsettled);
        if (this.#failure !== undefined) throw this.#failure;
        if (this.#suspension !== undefined) await this.#suspension().finally(() => (this.#suspension = undefined));
        if (this.#hasEnded("stopped")) return;
        if (this.#hasEnded("at the end")) break;
        this.#onTime?.(this.now);
        if (this.#betweenBatches !== undefined) await this.#betweenBatches();
      }
      this.now = this.#earlyEnd ?? until;
      this.#earlyEnd = undefined;
      this.trace.time = this.now;
    } finally {
      this.#leave();
      this.sharedBuiltins = sandbox.builtins?.listShared() ?? [];
      sandbox.dispose();
    }
  }

  /** A live run has no code of a user in this process, so it needs neither the sandbox nor a time limit. */
  async #runPaced(pacer: Pacer, until: Micros): Promise<void> {
    await pacer.start(this);
    this.#mode ??= await inTurn(chooseDrain);
    this.#drainsLater = this.#mode === "turn";
    for (;;) {
      await (this.#drainsLater ? this.#runBatchInTurns(until) : inTurn(() => this.#runBatch(until)));
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#suspension !== undefined) await this.#suspension().finally(() => (this.#suspension = undefined));
      if (this.#hasEnded("stopped")) return;
      if (!this.#hasEnded("at the end")) continue;
      this.#ending = undefined;
      this.now = this.#queue.time;
      this.trace.time = this.now;
      this.#onTime?.(this.now);
      if (!(await pacer.waitForTurn(this.#prolongedUntil ?? until))) return;
    }
  }

  /** Continues the last event in turns of the real event loop. */
  async #settle({ shims, cause }: { readonly shims: Shims; readonly cause: RecordId }): Promise<void> {
    const context = this.#latest as ExecutionContext;
    const resume = (): void => {
      this.#attach();
      this.begin(context, cause);
      sandbox.switchTo(shims);
    };
    await realTurns.wait(shims, { resume, suspend: () => this.#leave() });
    this.#unsettled = undefined;
  }

  #hasEnded(how: "stopped" | "at the end"): boolean {
    return this.#ending === how;
  }

  /** Handles the next event. @returns false if the run has ended. */
  #step(until: Micros): boolean {
    const queue = this.#queue;
    if (this.#failure !== undefined || this.#ending !== undefined || this.#unsettled !== undefined) return false;
    if (this.#suspension !== undefined) return false;
    if (!queue.pop(this.#prolongedUntil ?? this.#earlyEnd ?? until)) {
      this.#ending = "at the end";
      return false;
    }
    if (++this.events > this.#maxEvents) {
      this.fail(
        new KernelError(
          "EVENT_LIMIT",
          `The run has more than ${this.#maxEvents} events. Raise limits.events in the scenario.`,
          {
            events: this.#maxEvents,
            timeUs: this.now,
          },
        ),
      );
      return false;
    }
    if (queue.time > this.now) this.#eventsAtOnce = 0;
    else if (++this.#eventsAtOnce > this.#eventsAtOnceMax) {
      this.fail(this.#livelockError());
      return false;
    }
    this.now = queue.time;
    this.trace.time = queue.time;
    this.trace.cause = -1;
    (this.#handlers[queue.handler] as EventHandler)(queue.a, queue.b, queue.payload);
    return true;
  }

  readonly #runBatch = (until: Micros): void => {
    this.#attach();
    this.#batchEndMs = realTimeMs() + BATCH_MS;
    for (let left = this.#batchEvents; left > 0; left -= EVENTS_A_READING)
      if (!this.#steps(until, Math.min(left, EVENTS_A_READING)) || realTimeMs() > this.#batchEndMs) return;
  };

  get #timeoutMs(): number {
    return Math.ceil((this.#hangMs * TIMEOUT_MARGIN + BATCH_MS) * this.#timeoutFactor);
  }

  /** Handles the next events. V8 optimises a function that is called often better than one long loop. */
  #steps(until: Micros, count: number): boolean {
    const { childCpuMs } = sandbox;
    for (let i = 0; i < count; i++) {
      if (!this.#step(until)) return false;
      const mayBeSlow = this.#latest?.shims !== undefined || sandbox.childCpuMs !== childCpuMs;
      if (mayBeSlow && realTimeMs() > this.#batchEndMs) return false;
    }
    return true;
  }

  #livelockError(): KernelError {
    const node = this.#latest?.name ?? "";
    const facts = { node, timeUs: this.now, events: this.#eventsAtOnceMax };
    const message = `Simulated time stands still at ${this.now} µs: more than ${this.#eventsAtOnceMax} events happened at this time, the last at node "${node}". A program probably repeats work without a delay. If that ends, raise limits.eventsAtOnce in the scenario.`;
    return new KernelError("TIME_STANDS_STILL", message, facts);
  }

  /** @throws {KernelError} if the batch timed out. */
  #checkBatch({ isTimedOut, cpuMs }: TimedResult): void {
    if (!isTimedOut) return;
    const node = sandbox.node ?? (this.#isInside ? (this.#latest?.name ?? "") : "");
    const facts = { node, timeUs: this.now };
    if (sandbox.isInChildTurns) {
      sandbox.isInChildTurns = false;
      const message = `The real process of node "${node}" was still running after ${this.#timeoutMs} ms of real time at ${this.now} µs. Repeat the run on a less busy machine, or raise limits.cpuPerEvent in the scenario.`;
      throw new KernelError("STARVED", message, facts);
    }
    const start = `Code of node "${node}" did not return within`;
    const measured = { ...facts, cpuMs: Math.round(Math.min(cpuMs, this.#hangMs)) };
    if (cpuMs >= this.#hangMs) {
      const message = `${start} ${this.#hangMs} ms of CPU time at ${this.now} µs. If it is not an endless loop, raise limits.cpuPerEvent in the scenario.`;
      throw new KernelError("DRAIN_WITHOUT_END", message, measured);
    }
    const message = `${start} ${this.#timeoutMs} ms of real time at ${this.now} µs. The process had only ${Math.round(cpuMs)} ms of CPU time. Repeat the run on a less busy machine, or raise limits.cpuPerEvent in the scenario.`;
    throw new KernelError("STARVED", message, measured);
  }

  /** Routes the sandbox's callbacks to this kernel. Another run may take them over between batches. */
  #attach(): void {
    sandbox.onError = this.#onError;
    sandbox.onNonDeterministicCall = this.#onNonDeterministicCall;
  }

  /** Runs a batch in which Node.js itself drains each event, between two immediates. */
  #runBatchInTurns(until: Micros): Promise<void> {
    let left = this.#batchEvents;
    const turn = (): boolean => {
      this.#leave();
      this.#attach();
      while (left-- > 0 && this.#step(until)) if (this.#isInside) return true;
      return false;
    };
    return inTurns(Math.min(TURNS, left), turn, () => {
      this.#leave();
    });
  }
}
