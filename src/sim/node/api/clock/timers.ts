import type { Callback } from "../async-contexts.ts";
import { mainGlobal } from "../../patches/main-realm.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import { Immediate, Timeout } from "./process-timers.ts";

/** `setTimeout` and related functions, on the node's clock. */
export function timers({ timers }: NodeProcess): Shims {
  const timeout =
    (name: string, isRepeated: boolean): Shim =>
    ([callback, delay, ...args], original) =>
      // Node.js throws its own error before it starts a timer.
      isFunction(callback) ? timers.after({ callback, delay, args, isRepeated, name }) : original(callback);
  const clear: Shim = ([given], original) => {
    const timer = typeof given === "number" || typeof given === "string" ? timers.find(given) : given;
    if (timer instanceof Timeout) timer.close();
    // A real timer that was started before the run.
    else if (!(timer instanceof Immediate) && typeof timer === "object") original(timer);
  };
  const calls: Shims = {
    setTimeout: timeout("setTimeout", false),
    setInterval: timeout("setInterval", true),
    setImmediate: ([callback, ...args], original) =>
      isFunction(callback) ? timers.soon(callback, args) : original(callback),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: ([given], original) => {
      if (given instanceof Immediate) given.clear();
      // Node.js would count any other object as a cleared immediate, and then stall the simulator's own.
      else if ("_onImmediate" in Object(given)) original(given);
    },
  };
  return { ...calls, ...inModule("node:timers", calls) };
}

/** The same functions as a module exports them. */
export function inModule(module: string, calls: Shims): Shims {
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [`${module}.${name}`, call]));
}

function isFunction(value: unknown): value is Callback {
  return typeof value === "function";
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

/** Common part of timeouts and immediates. */
interface Waiting {
  unref(): unknown;
  [Symbol.dispose](): void;
}

/** `node:timers/promises`. Node.js itself rejects wrong types and aborted signals. */
export function timerPromises({ timers }: NodeProcess): Shims {
  const sleep = (delay: unknown, options: unknown, ending: Ending): unknown =>
    isDelay(delay) && isOptions(options)
      ? wait(options, { ...ending, begin: (callback) => timers.after({ callback, delay, name: "setTimeout" }) })
      : ending.refuse();
  const turn = (options: unknown, ending: Ending): unknown =>
    isOptions(options) ? wait(options, { ...ending, begin: (callback) => timers.soon(callback) }) : ending.refuse();

  return {
    "node:timers/promises.setTimeout": ([delay, value, options], original) =>
      sleep(delay, options, { value, refuse: () => original(delay, value, options) }),
    "node:timers/promises.setImmediate": ([value, options], original) =>
      turn(options, { value, refuse: () => original(value, options) }),
    "node:timers/promises.setInterval": ([delay, value, options], original) => {
      const refuse = (): unknown => original(delay, value, options);
      if (!isDelay(delay) || !isOptions(options)) return refuse();
      const begin = (callback: () => void): Waiting =>
        timers.after({ callback, delay, name: "setInterval", isRepeated: true });
      return ticks(options, { value, refuse, begin });
    },
    "node:timers/promises.scheduler.wait": ([delay, options], original, self) =>
      sleep(delay, options, { value: undefined, refuse: () => Reflect.apply(original, self, [delay, options]) }),
    "node:timers/promises.scheduler.yield": (_args, original, self) =>
      turn(undefined, { value: undefined, refuse: () => Reflect.apply(original, self, []) }),
  };
}

interface Ending {
  readonly value: unknown;
  /** Calls the real function, which rejects the arguments and starts nothing. */
  readonly refuse: () => unknown;
}

interface Begun extends Ending {
  readonly begin: (callback: () => void) => Waiting;
}

function wait({ signal, ref }: WaitOptions = {}, { value, refuse, begin }: Begun): unknown {
  if (signal?.aborted === true) return refuse();
  return new Promise((resolve) => {
    const timer = begin(() => {
      signal?.removeEventListener("abort", cancel);
      resolve(value);
    });
    if (ref === false) timer.unref();
    const cancel = (): void => {
      timer[Symbol.dispose]();
      resolve(refuse());
    };
    signal?.addEventListener("abort", cancel, { once: true });
  });
}

/** Yields once for each tick, including those that came between two reads. */
async function* ticks({ signal, ref }: WaitOptions = {}, { value, refuse, begin }: Begun): AsyncGenerator {
  if (signal?.aborted === true) yield* refuse() as AsyncIterable<unknown>;
  let waiting = 0;
  let wake = (): void => undefined;
  const timer = begin(() => {
    waiting++;
    wake();
  });
  if (ref === false) timer.unref();
  const cancel = (): void => {
    timer[Symbol.dispose]();
    wake();
  };
  signal?.addEventListener("abort", cancel, { once: true });
  try {
    while (signal?.aborted !== true) {
      if (waiting === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; waiting > 0; waiting--) yield value;
    }
    yield* refuse() as AsyncIterable<unknown>;
  } finally {
    timer[Symbol.dispose]();
    signal?.removeEventListener("abort", cancel);
  }
}

function isDelay(delay: unknown): boolean {
  return delay === undefined || typeof delay === "number";
}

/** True if Node.js accepts these options; `undefined` stands for none. */
function isOptions(options: unknown = {}): options is WaitOptions | undefined {
  if (typeof options !== "object" || options === null || Array.isArray(options)) return false;
  const { signal, ref } = options as { signal?: unknown; ref?: unknown };
  const isSignal = signal === undefined || (typeof signal === "object" && signal !== null && "aborted" in signal);
  return isSignal && (ref === undefined || typeof ref === "boolean");
}

const DELAY_MAX = 4_294_967_295;

/** It has no frames. All would be the simulator's, and capturing them takes longer than the rest of the timeout. */
function createTimeoutError(): DOMException {
  const { Error } = mainGlobal;
  const limit = Error.stackTraceLimit;
  Reflect.set(Error, "stackTraceLimit", 0);
  const error = new DOMException("The operation was aborted due to timeout", "TimeoutError");
  Reflect.set(Error, "stackTraceLimit", limit);
  return error;
}

/** `AbortSignal.timeout` on the node's clock. */
export function abortSignals({ timers }: NodeProcess): Shims {
  return {
    "AbortSignal.timeout": ([delay], original) => {
      if (!Number.isInteger(delay) || Number(delay) < 0 || Number(delay) > DELAY_MAX) return original(delay);
      const controller = new AbortController();
      const callback = (): void => {
        controller.abort(createTimeoutError());
      };
      timers.after({ callback, delay, name: "AbortSignal.timeout" }).unref();
      return controller.signal;
    },
  };
}
