import { AsyncLocalStorage, createHook, type AsyncHook } from "node:async_hooks";
import { fileURLToPath } from "node:url";
import { mayBeDebugged } from "../../sim/node/patches/debugger.ts";
import { threadTimeMs } from "../../sim/node/patches/thread-time.ts";

/** A forbidden action of a code file while it was loaded. */
export class LoadViolation extends Error {
  readonly expected: string;

  /** @param stack  Stack of the action; `""` if unknown. */
  constructor(message: string, { expected, stack, cause }: { expected: string; stack: string; cause?: unknown }) {
    super(message, cause === undefined ? undefined : { cause });
    this.expected = expected;
    this.stack = stack;
  }
}

export const DEFINES = "a file that only defines its exports";
/** Processor time that a file may use, as a multiple of its waiting time. */
const BUSY_SHARE = 1.6;
/** For how much of that time something that keeps the process alive may take to end once the file is loaded. */
const GRACE_SHARE = 0.2;
const LOOK_MS = 50;
/** Promises of a file that are looked at; more are a loop. */
const PROMISES_MAX = 20_000;
/** Last places at which the file waited for something, of which the newest with a line of the file's counts. */
const PLACES = 64;

/** The folder of this package's own sources, built or not: no place in it is the user's. */
const OWN_URL = new URL("../../", import.meta.url).href;
const OWN = fileURLToPath(OWN_URL);

interface Holder {
  stack?: string;
}

/** Something that a file began and that may keep the process alive. */
interface Opened {
  readonly type: string;
  readonly resource: { hasRef?(): boolean; _repeat?: unknown };
  readonly holder: Holder;
}

type RejectionListener = (reason: unknown, promise: Promise<unknown>) => void;

const loading = new AsyncLocalStorage<LoadWatch>();
/** Active watches. While there is one, each promise of the process costs more. */
const watches = new Set<LoadWatch>();
// Captured before `doctor` installs the patches.
const { setTimeout: later, clearInterval: endInterval, setInterval: repeatedly } = globalThis;

/**
 * Watches what runs while a file is loaded: what it waits for, what it leaves open, whether it ends the process or rejects a promise.
 * Only what the file itself leads to counts; a test runner around it has timers and promises of its own.
 */
export class LoadWatch {
  /** Rejects with a {@link LoadViolation} as soon as there is one; never resolves. */
  readonly trouble: Promise<never>;
  /** The first one, also where what it led to was seen before it. */
  violation: LoadViolation | undefined;
  #reject: (violation: LoadViolation) => void = () => undefined;
  readonly #patienceMs: number;
  readonly #opened = new Map<number, Opened>();
  readonly #promises = new WeakMap<object, Holder>();
  readonly #waits: Holder[] = [];
  #promiseCount = 0;
  readonly #hook: AsyncHook;
  #timer: NodeJS.Timeout | undefined;
  // eslint-disable-next-line @typescript-eslint/unbound-method -- It is put back where it was.
  #exit: typeof process.exit = process.exit;
  #listeners: RejectionListener[] = [];

  /** @param patienceMs  Real time for which nothing may happen while a file is awaited. */
  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs;
    this.trouble = new Promise((_, reject: (violation: LoadViolation) => void) => {
      this.#reject = (violation) => {
        this.violation ??= violation;
        reject(violation);
      };
    });
    // The watch may end before its promise is awaited.
    this.trouble.catch(() => undefined);
    this.#hook = createHook({
      init: (id, type, _trigger, resource) => {
        if (loading.getStore() === this) this.#began(id, type, resource);
      },
      destroy: (id) => this.#opened.delete(id),
    });
  }

  run<T>(work: () => T): T {
    watches.add(this);
    this.#hook.enable();
    // eslint-disable-next-line @typescript-eslint/unbound-method -- As above.
    this.#exit = process.exit;
    process.exit = (code) => {
      const holder: Holder = {};
      Error.captureStackTrace(holder);
      const message = `The file called process.exit while it was loaded: process.exit(${code === undefined ? "" : String(code)}).`;
      this.#reject(new LoadViolation(message, { expected: DEFINES, stack: holder.stack ?? "" }));
      throw new Error(message);
    };
    this.#listeners = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection").on("unhandledRejection", this.#onRejection);
    process.on("uncaughtException", this.onException);
    const before = performance.eventLoopUtilization();
    const cpuBeforeMs = threadTimeMs();
    this.#timer = repeatedly(() => {
      if (mayBeDebugged()) return;
      if (performance.eventLoopUtilization(before).idle > this.#patienceMs)
        this.#reject(this.#waiting("has not settled"));
      else if (threadTimeMs() - cpuBeforeMs > this.#patienceMs * BUSY_SHARE)
        this.#reject(this.#waiting("blocks the process"));
    }, LOOK_MS);
    return loading.run(this, work);
  }

  /** Waits until nothing that the file began keeps the process alive. @throws {LoadViolation} when something does for good. */
  async settled(): Promise<void> {
    // Node.js reports rejections between two turns.
    await Promise.race([this.trouble, new Promise((resolve) => setImmediate(resolve))]);
    for (let waited = 0; this.#open() !== undefined; waited += LOOK_MS) {
      const open = this.#open();
      if (open !== undefined && waited >= this.#patienceMs * GRACE_SHARE) throw leftOpen(open);
      await Promise.race([this.trouble, new Promise((resolve) => later(resolve, LOOK_MS))]);
    }
  }

  /** Ends the time limit, because another component enforces one. */
  endLooking(): void {
    endInterval(this.#timer);
  }

  end(): void {
    this.endLooking();
    this.#hook.disable();
    watches.delete(this);
    if (watches.size === 0) loading.disable();
    process.exit = this.#exit;
    process.removeListener("uncaughtException", this.onException);
    process.removeListener("unhandledRejection", this.#onRejection);
    for (const listener of this.#listeners) process.on("unhandledRejection", listener);
  }

  #began(id: number, type: string, resource: object): void {
    const holder: Holder = {};
    Error.captureStackTrace(holder);
    if (type !== "PROMISE") {
      this.#opened.set(id, { type, resource, holder });
      return;
    }
    // Stopping a process inside a hook disables its hooks, and an endless loop of promises is nearly always inside
    // one.
    if (++this.#promiseCount === PROMISES_MAX) this.#hook.disable();
    this.#promises.set(resource, holder);
    this.#waits.push(holder);
    if (this.#waits.length > PLACES) this.#waits.shift();
  }

  /** Finds a handle that keeps the process alive and does not end by itself, as a single timer does. */
  #open(): Opened | undefined {
    return [...this.#opened.values()].find(({ type, resource }) => {
      const isSingle = type === "Timeout" && (resource._repeat ?? null) === null;
      return !isSingle && type !== "Immediate" && resource.hasRef?.() === true;
    });
  }

  #waiting(what: string): LoadViolation {
    const stacks = this.#waits.map(({ stack = "" }) => stack).reverse();
    return new LoadViolation(`The file awaits a promise that ${what}.`, {
      expected: "no top-level await, or one that settles within seconds",
      stack: stacks.find((stack) => placeIn(stack) !== undefined) ?? "",
    });
  }

  readonly onException = (error: unknown): void =>
    this.#reject(thrown("The file threw an error after it was loaded", error, stackOf(error)));

  readonly #onRejection: RejectionListener = (reason, promise) => {
    const own = this.#promises.get(promise);
    if (own === undefined && this.#listeners.length > 0)
      for (const listener of this.#listeners) listener(reason, promise);
    else {
      const stack = placeIn(stackOf(reason)) === undefined ? (own?.stack ?? "") : stackOf(reason);
      this.#reject(thrown("The file did not handle a rejected promise", reason, stack));
    }
  };
}

function thrown(what: string, error: unknown, stack: string): LoadViolation {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return new LoadViolation(`${what}: ${text}.`, { expected: DEFINES, stack });
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? "") : "";
}

/** Common names of the handles that keep a process alive. */
const NAMES: readonly (readonly [RegExp, string])[] = [
  [/^Timeout$/, "a timer (setInterval)"],
  [/^(TCPSERVER|PIPESERVER)/, "a server"],
  [/^(TCP|TLS|PIPE|UDP|HTTP)/, "a connection"],
  [/^PROCESSWRAP$/, "another process"],
  [/^(WORKER|MESSAGEPORT)$/, "another thread"],
  [/^(FSEVENT|STATWATCHER)/, "a watch on files"],
];

function leftOpen({ type, holder }: Opened): LoadViolation {
  const name = NAMES.find(([types]) => types.test(type))?.[1] ?? `a resource of this machine (${type})`;
  return new LoadViolation(`The file leaves ${name} open, which keeps the process alive.`, {
    expected: "timers, files and connections that are opened by programs, through the ports of their NodeEnv",
    stack: holder.stack ?? "",
  });
}

export interface CodePlace {
  readonly file: string;
  readonly line: number;
  readonly col: number;
}

/** The innermost place of a stack that is in a user's file. */
export function placeIn(stack: string): CodePlace | undefined {
  for (const frame of stack.split("\n")) {
    const [, file = "", line, col] = /(?:\(|at (?:async )?)((?:file:\/\/)?[^\s()]*?):(\d+):(\d+)\)?$/.exec(frame) ?? [];
    const isOurs = file.startsWith(OWN) || file.startsWith(OWN_URL);
    if (line === undefined || isOurs || /^node:|^evalmachine|[\\/]node_modules[\\/]/.test(file)) continue;
    return {
      file: file.startsWith("file:") ? fileURLToPath(file) : file,
      line: Number(line),
      col: Number(col),
    };
  }
  return undefined;
}
