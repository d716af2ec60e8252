// Carries the last step of each task over promises and callbacks. It reads no stack.
//
// Downwards this works as an `AsyncLocalStorage` does. But after `await locks.acquire()` the caller has the lock, so steps must also
// come back up. They do if the promise is the task's own: the task created it, and work that began with it settled it. The promise on
// which a task waits in a limiter is settled by another task, whose lock must not come along.
import v8 from "node:v8";
import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import type { TaskStepType } from "../../trace/tasks/steps.ts";
import { createHiddenField } from "./hidden-field.ts";
import { Link, type LinkedStep, type StepLog } from "./step-log.ts";

/** The position of running code. Code that a socket calls has no step. */
export interface Cursor {
  readonly step: LinkedStep | undefined;
  /** Stands for the last promise that this code, or the code that led to it, has created. */
  readonly fork: Link | undefined;
  /** Set while a library still prepares the call of `step`. */
  readonly preparing?: "fetch" | "driver" | undefined;
}

interface Tracked {
  readonly created: Cursor;
  /** Where its callback goes on. */
  resumed: Cursor;
  /** The promise that it waits for. */
  parent: Tracked | undefined;
  /** The result of the `Promise.all` for which it waits. */
  all: Tracked | undefined;
  /** Of such a result: the steps of the items so far. */
  items: LinkedStep | undefined;
  /** The last step of the code that settled it. */
  result: LinkedStep | undefined;
  state: "pending" | "own" | "foreign";
}

const NOWHERE: Cursor = { step: undefined, fork: undefined };

/** Like the sandbox, it exists once for a thread. */
class Chains {
  cursor = NOWHERE;
  /** Returns the log of the running process, if its run follows tasks. */
  findLog: () => StepLog | undefined = () => undefined;
  readonly #promises = createHiddenField<Tracked>();
  /** The last promise without a parent, until something awaits it. `Promise.all` creates its result, and then awaits each item. */
  #collector: Tracked | undefined;

  /** Adds a step to the running task. */
  add(type: TaskStepType, facts?: Partial<Pick<LinkedStep, "record" | "stack">>): LinkedStep | undefined {
    const step = this.findLog()?.add(type, this.cursor.step, facts);
    if (step !== undefined) this.cursor = { step, fork: this.cursor.fork };
    return step;
  }

  /** The position of a task that continues no other. */
  begin(type: "start" | "request" | "tick"): Cursor {
    return { step: this.findLog()?.add(type, undefined), fork: undefined };
  }

  enter<T>(cursor: Cursor, work: () => T): T {
    const before = this.cursor;
    this.cursor = cursor;
    try {
      return work();
    } finally {
      this.cursor = before;
      this.#collector = undefined;
    }
  }

  readonly leave = (): void => {
    this.cursor = NOWHERE;
    this.#collector = undefined;
  };

  /** @returns a function that removes the hooks. */
  readonly install = (): (() => void) => {
    const hooks = { init: this.#onInit, settled: this.#onSettled, before: this.#onContinue, after: this.leave };
    const stop = outsideNodes(() => v8.promiseHooks.createHook(hooks)) as () => void;
    return () => {
      stop();
      this.leave();
    };
  };

  readonly #onInit = (promise: object, awaited: object | undefined): void => {
    if (this.findLog() === undefined) return;
    const { step, fork, preparing } = this.cursor;
    const created = { step, fork: new Link(fork), preparing };
    const parent = awaited && this.#promises.get(awaited);
    if (awaited === undefined || parent === this.#collector) this.#collector = undefined;
    // What another task has finished already, such as a cached value, wakes nobody.
    const isCached = parent !== undefined && parent.state !== "pending" && !created.fork.follows(parent.created.fork);
    const tracked: Tracked = {
      created,
      resumed: created,
      parent: isCached ? undefined : parent,
      all: this.#collector,
      items: undefined,
      result: undefined,
      state: "pending",
    };
    if (awaited === undefined) this.#collector = tracked;
    this.#promises.add(promise, tracked);
    this.cursor = created;
  };

  /** A promise that is resolved with another one comes here twice, and continues in between to await that one. */
  readonly #onSettled = (promise: object): void => {
    const tracked = this.#promises.get(promise);
    const log = this.findLog();
    if (tracked === undefined || log === undefined) return;
    const { cursor } = this;
    const { step, fork } = tracked.created;
    if (cursor.fork?.follows(fork) === true) {
      tracked.state = "own";
      tracked.result = log.join(cursor.step, tracked.items);
      tracked.resumed = cursor;
    } else if (cursor.step === undefined) {
      tracked.state = "own";
      tracked.result = step?.type === "call" ? log.add("answer", step) : step;
    } else {
      tracked.state = "foreign";
      tracked.result = cursor.step;
    }
    tracked.parent = tracked.all = undefined;
    if (tracked === this.#collector) this.#collector = undefined;
  };

  readonly #onContinue = (promise: object): void => {
    const tracked = this.#promises.get(promise);
    if (tracked === undefined) return this.leave();
    const { resumed, parent, all } = tracked;
    tracked.state = "pending";
    const log = this.findLog();
    this.#collector = undefined;
    this.cursor = resumed;
    if (log === undefined || parent?.result === undefined || parent.result === resumed.step) return;
    const isOwn = parent.state === "own" && resumed.fork?.follows(parent.created.fork) === true;
    const step = isOwn ? log.join(resumed.step, parent.result) : log.wake(resumed.step, parent.result);
    if (isOwn && all?.state === "pending") all.items = log.join(step, all.items);
    // Within `fetch`, only its own call counts.
    if (step !== resumed.step && resumed.preparing !== "fetch") this.cursor = { step, fork: resumed.fork };
  };
}

export const chains = new Chains();
