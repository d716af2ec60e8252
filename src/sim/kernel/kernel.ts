import type { Micros, RecordId } from "../../trace/record.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { chooseDrain, drainTicks, inTurn, inTurns, type DrainMode } from "../node/patches/drain.ts";
import { trapEscapes } from "../node/patches/sandbox.ts";
import { running, type Escape, type StandIn, type StandIns } from "../node/patches/calls.ts";
import type { EventQueue } from "./event-queue.ts";
import { KernelError } from "./kernel-error.ts";
import { RingQueue } from "./calendar-queue.ts";
import { placeholderFor } from "../node/patches/placeholders.ts";
import { limitedTurn, type Spent } from "../node/patches/time-limit.ts";

export { KernelError } from "./kernel-error.ts";

export type EventHandler = (a: number, b: number, payload: unknown) => void;

/** Owner of code that runs inside the simulation. */
export interface Entrant {
  /** Name for errors: the node's id. */
  readonly name: string;
  /** Replacements for calls that would leave the simulation. Without them these calls are escapes. */
  readonly standIns?: StandIns | undefined;
  /** Takes what its code threw, or rejected without a handler. */
  onError(error: unknown, isRejection?: boolean): void;
  /** Replacements in a run that only searches for such calls; absent without a process. */
  readonly spareStandIns?: StandIns | undefined;
}

export interface KernelOptions {
  readonly trace: TraceWriter;
  /** Bound on the events of a run. Default 100 million. */
  readonly maxEvents?: number;
  /** Bound on the events of one moment of virtual time. Default 300,000. */
  readonly eventsAtOnceMax?: number;
  /** Real milliseconds after which a slice of events that does not end is stopped. Default 5,000. */
  readonly hangMs?: number;
  /** Multiple of the time limit before a slice is judged. Default 1. */
  readonly patience?: number;
  /** For the test that both give equal digests; chosen by a self-test otherwise. */
  readonly drain?: DrainMode;
  /** Events handled at most before the real event loop gets a turn. Default 65,536; fewer where they take long. */
  readonly sliceEvents?: number;
  /** Awaited after each slice: gives what is late from the real world time to come while the run goes on. */
  readonly betweenSlices?: () => Promise<void>;
  /** Hears between slices how far virtual time is. */
  readonly onTime?: (now: Micros) => void;
  /**
   * Hears of every escape. With it escapes do not end the run: what only reads goes on with the real value, anything else gets a
   * {@link placeholderFor} it that lets the program go on. Such a run is for looking, not for judging.
   */
  readonly onEscape?: (escape: LocatedEscape) => void;
}

/** An {@link Escape} and when it happened. */
export interface LocatedEscape extends Escape {
  readonly timeUs: Micros;
  /** The record whose handling left the simulation; −1 for none. */
  readonly record: RecordId;
}

/** Events a slice runs at most before the real event loop gets a turn (signals, progress). */
const SLICE_EVENTS = 65_536;
/** Events of the first slice: of a large cluster each of them may take a millisecond. */
const FIRST_SLICE_EVENTS = 256;
/** Processor time: a slice that took less than the first is followed by a longer one, one that took more than the second by a shorter one. */
const SLICE_MS = { short: 50, long: 200 } as const;
/** Many times what a slice takes that ends. */
const HANG_MS = 5_000;
/** Code hangs once it was given this share of {@link HANG_MS} of a processor: several times what any slice takes. With less, the machine is to blame. */
const HANG_CPU_SHARE = 0.4;
const EVENTS_AT_ONCE_MAX = 300_000;
/** Immediates asked for at once: before and after them the real event loop goes round. */
const TURNS = 1_024;
/** Events handled by one call. */
const BATCH = 128;

/**
 * Virtual time and the order of everything. Knows no node and no network: only events, who runs now, and how to run their code
 * to quiescence before the next event.
 */
export class Kernel {
  readonly trace: TraceWriter;
  /** Virtual time of the event being handled. */
  now: Micros = 0;
  /** Events handled so far. */
  events = 0;
  readonly #queue: EventQueue = new RingQueue();
  readonly #handlers: EventHandler[] = [];
  readonly #maxEvents: number;
  readonly #hangMs: number;
  readonly #patience: number;
  readonly #eventsAtOnceMax: number;
  readonly #sliceEventsMax: number;
  #sliceEvents: number;
  /** Events handled at {@link now} so far. */
  #eventsAtOnce = 0;
  readonly #betweenSlices: (() => Promise<void>) | undefined;
  readonly #onTime: ((now: Micros) => void) | undefined;
  #mode: DrainMode | undefined;
  /** True while the runtime itself drains each event, after its turn. */
  #drainsLater = false;
  /** Owner of the code that runs now, or ran last. */
  #latest: Entrant | undefined;
  #isInside = false;
  #failure: Error | undefined;
  /** Reason for the end of the run: it was stopped, or no event is left before its end time. */
  #ending: "stopped" | "at the end" | undefined;
  /** Receives errors of the current node; bound once, so that entering allocates nothing. */
  readonly #onError = (error: unknown, isRejection?: boolean): void => {
    if (this.#isInside) this.#latest?.onError(error, isRejection);
  };
  readonly #onEscape = (escape: Escape): boolean | StandIn => {
    const located: LocatedEscape = { ...escape, timeUs: this.now, record: this.trace.cause };
    if (this.#tellEscape !== undefined) {
      this.#tellEscape(located);
      const spare = this.#latest?.spareStandIns;
      if (escape.kind === "read" || spare === undefined) return escape.kind === "read";
      return placeholderFor(escape.api, spare) ?? false;
    }
    const message = `Node "${escape.node}" called ${escape.api} at ${String(this.now)} µs.`;
    const { isRefused: _isRefused, ...facts } = located;
    this.fail(new KernelError("ESCAPE", message, facts));
    return false;
  };
  readonly #tellEscape: KernelOptions["onEscape"];

  constructor(options: KernelOptions) {
    this.trace = options.trace;
    this.#maxEvents = options.maxEvents ?? 100_000_000;
    this.#hangMs = options.hangMs ?? HANG_MS;
    this.#patience = options.patience ?? 1;
    this.#mode = options.drain;
    this.#tellEscape = options.onEscape;
    this.#eventsAtOnceMax = options.eventsAtOnceMax ?? EVENTS_AT_ONCE_MAX;
    this.#sliceEventsMax = options.sliceEvents ?? SLICE_EVENTS;
    this.#sliceEvents = Math.min(FIRST_SLICE_EVENTS, this.#sliceEventsMax);
    this.#betweenSlices = options.betweenSlices;
    this.#onTime = options.onTime;
  }

  get pending(): number {
    return this.#queue.size;
  }

  /** Names a handler once; events refer to it by number. */
  register(handler: EventHandler): number {
    return this.#handlers.push(handler) - 1;
  }

  /** Schedules an event at `time` ≥ now; equal times run in the order in which they were scheduled. */
  schedule(time: Micros, handler: number, a: number, b: number, payload?: unknown): void {
    if (!(time >= this.now))
      throw new KernelError("TIME_ORDER", `An event was scheduled at ${String(time)} µs, before now.`, {
        time,
        now: this.now,
      });
    this.#queue.push(time, handler, a, b, payload);
  }

  /** Ends the run with an error after the current event. */
  fail(error: Error): void {
    this.#failure ??= error;
  }

  /** Ends the run in an orderly way after the current event. */
  stop(): void {
    this.#ending = "stopped";
  }

  /**
   * Runs code of `entrant` and everything it leads to (promises, ticks), as part of the current event. At most once an event.
   *
   * @param cause The record whose handling this is.
   */
  enter(entrant: Entrant, cause: RecordId, code: () => void): void {
    this.begin(entrant, cause);
    try {
      code();
    } catch (error) {
      entrant.onError(error);
    }
    this.end();
  }

  /**
   * The first half of {@link enter}, for events of which there are very many: code that is called where it is known runs faster than
   * a function that is handed over. The caller gives the entrant what its code throws, and calls {@link end}.
   */
  begin(entrant: Entrant, cause: RecordId): void {
    if (this.#isInside) throw this.#nested(entrant);
    this.#isInside = true;
    this.#latest = entrant;
    running.node = entrant.name;
    running.standIns = entrant.standIns;
    this.trace.cause = cause;
  }

  /** Runs what the entrant's code left to do, and leaves it. */
  end(): void {
    if (this.#drainsLater) return;
    drainTicks(this.#onError);
    this.#leave();
  }

  #leave(): void {
    this.#isInside = false;
    running.node = undefined;
    const { standIns } = running;
    if (standIns !== undefined) {
      standIns.afterEvent?.();
      running.standIns = undefined;
    }
    this.trace.cause = -1;
  }

  #nested(entrant: Entrant): KernelError {
    const message = `"${entrant.name}" was entered inside an event of "${this.#latest?.name ?? ""}".`;
    return new KernelError("NESTED_ENTRY", message, {});
  }

  /**
   * Runs every event up to and including `until`, then sets the time to it.
   *
   * @throws {KernelError} when node code escapes, an event never ends, or there are more events than allowed.
   */
  async run(until: Micros): Promise<void> {
    const release = trapEscapes();
    this.#ending = undefined;
    try {
      for (;;) {
        // A drain works only below a macrotask, so each slice starts in one.
        this.#mode ??= await inTurn(chooseDrain);
        this.#drainsLater = this.#mode === "turn";
        if (this.#drainsLater) await this.#turnSlice(until);
        else
          this.#judgeSlice(
            // A loop that never ends, even of microtasks, becomes an error with a name.
            await limitedTurn(this.#hangMs * this.#patience, () => {
              this.#slice(until);
            }),
          );
        if (this.#failure !== undefined) throw this.#failure;
        if (this.#hasEnded("stopped")) return;
        if (this.#hasEnded("at the end")) break;
        this.#onTime?.(this.now);
        if (this.#betweenSlices !== undefined) await this.#betweenSlices();
      }
      this.now = until;
      this.trace.time = until;
    } finally {
      this.#leave();
      release();
    }
  }

  #hasEnded(how: "stopped" | "at the end"): boolean {
    return this.#ending === how;
  }

  /** Handles the next event. @returns false when the run does not go on. */
  #step(until: Micros): boolean {
    const queue = this.#queue;
    if (this.#failure !== undefined || this.#ending !== undefined) return false;
    if (!queue.pop(until)) {
      this.#ending = "at the end";
      return false;
    }
    if (++this.events > this.#maxEvents) {
      this.fail(
        new KernelError("EVENT_LIMIT", `The run has more than ${String(this.#maxEvents)} events.`, {
          events: this.#maxEvents,
          timeUs: this.now,
        }),
      );
      return false;
    }
    if (queue.time > this.now) this.#eventsAtOnce = 0;
    else if (++this.#eventsAtOnce > this.#eventsAtOnceMax) {
      this.fail(this.#standstill());
      return false;
    }
    this.now = queue.time;
    this.trace.time = queue.time;
    this.trace.cause = -1;
    (this.#handlers[queue.handler] as EventHandler)(queue.a, queue.b, queue.payload);
    return true;
  }

  readonly #slice = (until: Micros): void => {
    this.#listen();
    for (let left = this.#sliceEvents; left > 0; left -= BATCH) if (!this.#steps(until, Math.min(left, BATCH))) return;
  };

  /** Handles the next events, in a function that is called often: a loop that is entered once a slice is never compiled well. */
  #steps(until: Micros, count: number): boolean {
    for (let i = 0; i < count; i++) if (!this.#step(until)) return false;
    return true;
  }

  #standstill(): KernelError {
    const node = this.#latest?.name ?? "";
    const facts = { node, timeUs: this.now, events: this.#eventsAtOnceMax };
    const message = `Virtual time stands still at ${String(this.now)} µs: more than ${String(this.#eventsAtOnceMax)} events happened at this time, the last at node "${node}". A program probably repeats work without a delay.`;
    return new KernelError("TIME_STANDS_STILL", message, facts);
  }

  /** @throws {KernelError} for a slice that was stopped. */
  #judgeSlice({ isOver, cpuMs }: Spent): void {
    if (!isOver) {
      this.#fitSlice(cpuMs);
      return;
    }
    const node = running.node ?? "";
    const isStarved = cpuMs < this.#hangMs * HANG_CPU_SHARE;
    const starved = ` The process had only ${String(Math.round(cpuMs))} ms of CPU time. Repeat the run on a less busy machine.`;
    throw new KernelError(
      isStarved ? "STARVED" : "DRAIN_WITHOUT_END",
      `Code of node "${node}" did not return within ${String(this.#hangMs * this.#patience)} ms of real time at ${String(this.now)} µs.${isStarved ? starved : ""}`,
      { node, timeUs: this.now },
    );
  }

  /** Slices of a cluster of any size take about as long, so that one that takes much longer hangs. */
  #fitSlice(tookMs: number): void {
    if (tookMs < SLICE_MS.short) this.#sliceEvents = Math.min(2 * this.#sliceEvents, this.#sliceEventsMax);
    else if (tookMs > SLICE_MS.long) this.#sliceEvents = Math.max(1, Math.floor(this.#sliceEvents / 2));
  }

  /** Receives what node code throws and calls until the real event loop gets its next turn; another run may have one then. */
  #listen(): void {
    running.onError = this.#onError;
    running.onEscape = this.#onEscape;
  }

  /** Runs a slice in which the runtime itself drains each event, between two immediates. */
  #turnSlice(until: Micros): Promise<void> {
    let left = this.#sliceEvents;
    const turn = (): boolean => {
      this.#leave();
      this.#listen();
      while (left-- > 0 && this.#step(until)) if (this.#isInside) return true;
      return false;
    };
    return inTurns(Math.min(TURNS, left), turn, () => {
      this.#leave();
    });
  }
}
