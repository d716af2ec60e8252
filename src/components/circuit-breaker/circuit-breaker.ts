import { bindToContext } from "../../ports/defaults/async-context.ts";
import { convertOptions, toDefault, toDelay } from "../../ports/defaults/convert-options.ts";
import { addPorts } from "../../ports/defaults/ports.ts";
import type { Clock } from "../../ports/clock.ts";
import { nameInstance, silentObserver, toStateKey, type Observer } from "../../ports/observer.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import type { Timer, Timers } from "../../ports/timers.ts";
import { breakerConfig, type BreakerConfig } from "./breaker-config.ts";
import { CallTimeoutError, CircuitOpenError } from "./breaker-errors.ts";
import { CallList, type Linked } from "./call-list.ts";
import { failureRule, type FailureRule } from "./failure-rules.ts";

export type BreakerState = "closed" | "open" | "half-open";

export interface CircuitBreakerOptions extends Partial<BreakerConfig> {
  /** Default: the machine's. With a clock of your own, `timers` and `observer` have no defaults. */
  readonly clock?: Clock;
  /** Ends calls at their timeout. Without timers, an overdue call ends only when the next call begins. */
  readonly timers?: Timers;
  readonly observer?: Observer;
  /** The protected service, such as `"ledger"`, for errors and events. Default `""`. */
  readonly name?: string;
  /** Errors that say nothing about the dependency's health (a business refusal, a lost lock). Default: none. */
  isIgnored?(error: unknown): boolean;
  /** Results that count as failures. The caller still gets them. Default: a `Response` with a status of 500 or more. */
  isFailedResult?(result: unknown): boolean;
}

/** The counters of a {@link CircuitBreaker} at one moment, for metrics. */
export interface BreakerStats {
  readonly state: BreakerState;
  /** Failures counted towards opening. */
  readonly failureCount: number;
  /** Consecutive successful probes. */
  readonly successCount: number;
  /** Monotonic ms; `undefined` before the first. */
  readonly lastFailureMs: number | undefined;
  readonly lastStateChangeMs: number;
  /** Grows with every change of state. */
  readonly generation: number;
}

type Result = "success" | "failure" | "timeout" | "ignored";

interface Call extends Linked<Call> {
  readonly id: number;
  readonly generation: number;
  readonly startedMs: number;
  readonly timer: Timer | undefined;
  /** Ends it for its caller too. */
  readonly timeOut: () => void;
  /** Rejects the caller's promise with the original reason, even if that is no Error. */
  readonly reject: (reason: unknown) => void;
  /** Of the work's signal, if it can receive one. */
  readonly control: AbortController | undefined;
  /** Removes the listener from the caller's signal. */
  unfollow: (() => void) | undefined;
  /** Its result is counted, or known not to count. */
  isSettled: boolean;
}

/**
 * Fails calls at once while a dependency keeps failing, and later probes whether it has recovered.
 *
 * While it is closed, `failureThreshold` failures in a row open it. While it is open, it refuses every call for `recoveryTimeoutMs`
 * of the monotonic clock. It is then half-open and lets probes through: `successThreshold` successes in a row close it, and any
 * failure opens it again. {@link BreakerConfig} has the defaults.
 *
 * A failure is an error, a timeout, or a `Response` with a 5xx status. It ignores the result of a call that began before its last change of state.
 *
 * @see Nygard 2007 (Release It!); resilience4j (permits, ignored errors). Checked by the rules in `packs/component-rules/circuit-breaker`.
 * @example
 * const breaker = new CircuitBreaker({ name: "ledger", isIgnored: (error) => error instanceof Refused });
 * const reply = await breaker.call((signal) => fetch(url, { signal }));
 */
export class CircuitBreaker {
  readonly #config: BreakerConfig;
  readonly #clock: Clock;
  readonly #timers: Timers | undefined;
  readonly #observer: Observer;
  readonly #service: string;
  /** Its name in events. */
  readonly #name: string;
  readonly #isIgnored: (error: unknown) => boolean;
  readonly #isFailedResult: (result: unknown) => boolean;
  /** False with a clock of the caller's own, whose calls need not pay for `AsyncLocalStorage`. */
  readonly #keepsContext: boolean;
  /** Oldest first: their timeouts are in this order too. */
  readonly #inFlight = new CallList<Call>();
  /** Functions that cannot receive a signal. Reading the source of one takes a seventh of a call. */
  readonly #withoutSignal = new WeakSet<object>();
  #state: BreakerState = "closed";
  #rule: FailureRule;
  #generation = 0;
  #changedMs: number;
  #lastFailureMs: number | undefined;
  #probes = 0;
  #successes = 0;
  #calls = 0;

  constructor(given: CircuitBreakerOptions = {}) {
    const options = addPorts(
      readOptions(given),
      given.clock === undefined ? ["clock", "timers", "observer"] : ["clock"],
    );
    this.#config = breakerConfig(options);
    this.#clock = options.clock;
    this.#timers = options.timers;
    this.#keepsContext = given.clock === undefined;
    this.#observer = (options as CircuitBreakerOptions).observer ?? silentObserver;
    this.#service = options.name ?? "";
    this.#name = nameInstance(this.#observer, "breaker", this.#service);
    this.#isIgnored = (error) => options.isIgnored?.(error) ?? false;
    this.#isFailedResult = options.isFailedResult?.bind(options) ?? isServerError;
    this.#rule = failureRule(this.#config);
    this.#changedMs = this.#clock.monotonic();
    const { window, ...counts } = this.#config;
    this.#observer.point("breaker.config", { name: this.#name, mode: window?.kind ?? "consecutive", ...counts });
    this.#observe("created", false);
  }

  /** The state that a call would find now. Asking changes nothing: the event of `half-open` comes with the first probe. */
  get state(): BreakerState {
    const isOver =
      this.#state === "open" && this.#clock.monotonic() >= this.#changedMs + this.#config.recoveryTimeoutMs;
    return isOver ? "half-open" : this.#state;
  }
  getStats(): BreakerStats {
    return {
      state: this.state,
      failureCount: this.#rule.failureCount,
      successCount: this.#successes,
      lastFailureMs: this.#lastFailureMs,
      lastStateChangeMs: this.#changedMs,
      generation: this.#generation,
    };
  }

  /**
   * Calls the dependency, or refuses to.
   *
   * @param work   Called at most once, before `call` returns. Its signal aborts at the timeout and when the caller aborts.
   * @param caller.signal  Aborting it gives up the call: it rejects with the signal's reason. That counts as a failure if the reason
   * is the `TimeoutError` of `AbortSignal.timeout`, and otherwise says nothing about the dependency.
   * @throws {CircuitOpenError} when refused; {@link CallTimeoutError} after `callTimeoutMs`; whatever `work` throws.
   */
  call<T>(work: (signal: AbortSignal) => T | Promise<T>, caller: { readonly signal?: AbortSignal } = {}): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      caller.signal?.throwIfAborted();
      const control = this.#needsSignal(work) ? new AbortController() : undefined;
      const timeOut = (): void => {
        const facts = { breaker: this.#service, callTimeoutMs: this.#config.callTimeoutMs };
        this.#giveUp(call, "timeout", new CallTimeoutError(facts));
      };
      // Another call may be the first to notice that this one is over its time, and abort its signal.
      const inContext = this.#keepsContext && control !== undefined ? bindToContext(timeOut) : timeOut;
      const call = this.#admit(inContext, reject, control);
      if (caller.signal) this.#followSignal(call, caller.signal);
      void attempt(work, control?.signal as AbortSignal).then(
        (value) => {
          this.#settle(call, this.#judgeResult(value));
          resolve(value);
        },
        (error: unknown) => {
          this.#settle(call, this.#judge(error));
          call.reject(error);
        },
      );
    });
  }

  /** Opens the breaker for one recovery timeout. If it is open already, its timeout is not extended. */
  forceOpen(): void {
    const { state } = this;
    if (state !== this.#state) this.#move(state, "recovery-timeout", false);
    if (this.#state !== "open") this.#move("open", "forced", true);
  }

  /** Closes the breaker and resets its counters. The results of running calls are ignored. */
  reset(): void {
    if (this.#state !== "closed") this.#move("closed", "reset", true);
    else {
      this.#generation++;
      this.#rule = failureRule(this.#config);
      this.#observe("reset", true);
    }
  }

  #needsSignal(work: (signal: AbortSignal) => unknown): boolean {
    if (this.#withoutSignal.has(work)) return false;
    if (canReceiveSignal(work)) return true;
    if (this.#calls % REMEMBER_EVERY_NTH_CALL === 0) this.#withoutSignal.add(work);
    return false;
  }

  /** Gives a permit. @throws {CircuitOpenError} */
  #admit(timeOut: () => void, reject: Call["reject"], control: Call["control"]): Call {
    const now = this.#clock.monotonic();
    this.#expire(now);
    const { recoveryTimeoutMs, halfOpenCallsMax } = this.#config;
    if (this.#state === "open") {
      const leftMs = this.#changedMs + recoveryTimeoutMs - now;
      if (leftMs > 0) this.#refuse(leftMs);
      this.#move("half-open", "recovery-timeout", false);
    }
    if (this.#state === "half-open") {
      if (this.#probes >= halfOpenCallsMax) this.#refuse(this.#nextProbeMs(now));
      this.#probes++;
    }
    const call: Call = {
      id: ++this.#calls,
      generation: this.#generation,
      startedMs: now,
      timeOut,
      timer: this.#timers?.create("breaker call", timeOut),
      reject,
      control,
      unfollow: undefined,
      isSettled: false,
      older: undefined,
      newer: undefined,
    };
    call.timer?.arm(this.#config.callTimeoutMs);
    this.#inFlight.add(call);
    this.#observer.point("breaker.call", { name: this.#name, id: call.id, generation: call.generation });
    return call;
  }

  #followSignal(call: Call, signal: AbortSignal): void {
    const onAbort = (): void => {
      const reason: unknown = signal.reason;
      this.#giveUp(call, isDeadline(reason) ? this.#judge(reason) : "ignored", reason);
    };
    signal.addEventListener("abort", onAbort, { once: true });
    call.unfollow = () => signal.removeEventListener("abort", onAbort);
  }

  /** Ends a call for its caller, before its work has ended. */
  #giveUp(call: Call, result: Result, reason: unknown): void {
    this.#settle(call, result);
    call.reject(reason);
    call.control?.abort(reason);
  }

  #refuse(retryAfterMs: number): never {
    this.#observer.point("breaker.refuse", { name: this.#name, retryAfterMs });
    throw new CircuitOpenError({ breaker: this.#service, state: this.#state, retryAfterMs });
  }

  /** When the oldest probe is over at the latest. */
  #nextProbeMs(now: number): number {
    for (let call = this.#inFlight.oldest; call !== undefined; call = call.newer) {
      if (call.generation === this.#generation) return call.startedMs + this.#config.callTimeoutMs - now;
    }
    return 0;
  }

  /** Fails calls that are over their time: their timers may be late (a paused process), or there may be none. */
  #expire(now: number): void {
    for (let call = this.#inFlight.oldest; call !== undefined; call = this.#inFlight.oldest) {
      if (now - call.startedMs < this.#config.callTimeoutMs) return;
      call.timeOut();
    }
  }

  #judgeResult(result: unknown): Result {
    try {
      return this.#isFailedResult(result) ? "failure" : "success";
    } catch {
      return "failure";
    }
  }

  #judge(error: unknown): Result {
    try {
      return this.#isIgnored(error) ? "ignored" : "failure";
    } catch {
      // A predicate that fails must not keep a permit.
      return "failure";
    }
  }

  /** Counts a result, once a call. */
  #settle(call: Call, given: Result): void {
    if (call.isSettled) return;
    call.isSettled = true;
    call.unfollow?.();
    call.timer?.cancel();
    this.#inFlight.delete(call);
    const now = this.#clock.monotonic();
    const isLate = given !== "ignored" && now - call.startedMs >= this.#config.callTimeoutMs;
    const result = isLate ? "timeout" : given;
    const isCurrent = call.generation === this.#generation;
    const { id, generation } = call;
    this.#observer.point("breaker.result", { name: this.#name, id, generation, result, isCurrent });
    if (!isCurrent) return;
    if (this.#state === "half-open") this.#probes--;
    if (result === "ignored") return;
    const isFailure = result !== "success";
    if (isFailure) this.#lastFailureMs = now;
    if (this.#state === "half-open") this.#onProbe(isFailure);
    else if (this.#rule.add(isFailure, now)) this.#move("open", "failures", false);
  }

  #onProbe(isFailure: boolean): void {
    if (isFailure) this.#move("open", "probe-failed", false);
    else if (++this.#successes >= this.#config.successThreshold) this.#move("closed", "recovered", false);
  }

  #move(state: BreakerState, reason: string, isManual: boolean): void {
    this.#state = state;
    this.#generation++;
    this.#changedMs = this.#clock.monotonic();
    this.#probes = 0;
    this.#successes = 0;
    if (state === "closed") this.#rule = failureRule(this.#config);
    this.#observe(reason, isManual);
  }

  #observe(reason: string, isManual: boolean): void {
    const key = toStateKey("breaker", this.#name);
    this.#observer.state(key, this.#state, { generation: this.#generation, reason, isManual });
  }
}

function readOptions(given: CircuitBreakerOptions): CircuitBreakerOptions {
  const check = new OptionChecks("CircuitBreaker");
  check.known(given, [
    "name",
    "isIgnored",
    "isFailedResult",
    "failureThreshold",
    "recoveryTimeoutMs",
    "successThreshold",
    "halfOpenCallsMax",
    "callTimeoutMs",
    "window",
  ]);
  check.type("options", given, "object");
  const options = convertOptions("CircuitBreaker", given, {
    // The caller's own timers may have accepted a longer time than the port promises.
    callTimeoutMs: given.timers === undefined ? toDefault : toDelay(),
    timers: toDefault,
  });
  check.ports(options, ["clock", "timers", "observer"]);
  check.type("name", options.name, "string");
  check.functions(options, ["isIgnored", "isFailedResult"]);
  if (options.clock === undefined || options.timers !== undefined)
    check.delayMs("callTimeoutMs", options.callTimeoutMs);
  return options;
}

/** `fetch` resolves with any status. The tag also fits the `Response` of a package, and reading it does not load Node's own. */
function isServerError(result: unknown): boolean {
  const response = result as { readonly [Symbol.toStringTag]?: unknown; readonly status: number } | null | undefined;
  return response?.[Symbol.toStringTag] === "Response" && response.status >= 500;
}

/** True for the reason of `AbortSignal.timeout`. */
function isDeadline(reason: unknown): boolean {
  return (reason as { name?: unknown } | null | undefined)?.name === "TimeoutError";
}

/** Many callers pass a new closure each time, which is not worth an entry. A prime does not keep step with a cycle of calls. */
const REMEMBER_EVERY_NTH_CALL = 61;

const ARROW_WITHOUT_PARAMETERS = /^(?:async ?)?\(\) ?=>/;

/**
 * Creating a signal costs more than all the rest of a call. `length` alone cannot tell that it is not needed: that is also 0 with rest
 * parameters, default values and `arguments`.
 */
function canReceiveSignal(work: (signal: AbortSignal) => unknown): boolean {
  return work.length > 0 || !ARROW_WITHOUT_PARAMETERS.test(Function.prototype.toString.call(work));
}

/** Runs the work now; a throw becomes a rejection. */
function attempt<T>(work: (signal: AbortSignal) => T | Promise<T>, signal: AbortSignal): Promise<T> {
  try {
    return Promise.resolve(work(signal));
  } catch (error) {
    // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- The caller gets whatever the work threw.
    return Promise.reject(error);
  }
}
