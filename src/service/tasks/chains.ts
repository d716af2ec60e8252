// Carries the last step of each task over promises and callbacks. It reads no stack.
//
// Downwards this works as an `AsyncLocalStorage` does. But after `await locks.acquire()` the caller has the lock, so steps must also
// come back up. They do if the promise is the task's own: the task created it, and work that began with it settled it. The promise on
// which a task waits in a limiter is settled by another task, whose lock must not come along.
import v8 from "node:v8";
import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import type { TaskStepType } from "../../trace/tasks/steps.ts";
import { createHiddenField } from "./hidden-field.ts";
import { Link, type LinkedStep, type TaskStepLog } from "./step-log.ts";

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
  /** True until the callback of its `then` or `await` runs. Any other continuation means that it was resolved with a promise. */
  hasCallback: boolean;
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
  findLog: () => TaskStepLog | undefined = () => undefined;
  readonly #promises = createHiddenField<Tracked>();
  /** The last promise without a parent, until something awaits it. `Promise.all` creates its result, and then awaits each item. */
  #collector: Tracked | undefined;
  /** The position at which the running job began, if it resolves one promise with another. */
  #adopting: Cursor | undefined;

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
    this.#collector = this.#adopting = undefined;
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
    const log = this.findLog();
    if (log === undefined) return;
    const parent = awaited && this.#promises.get(awaited);
    if (parent !== undefined && this.cursor === this.#adopting) this.#adopt(parent, log);
    const { step, fork, preparing } = this.cursor;
    const created = { step, fork: new Link(fork), preparing };
    if (awaited === undefined || parent === this.#collector) this.#collector = undefined;
    // What another task has finished already, such as a cached value, wakes nobody.
    const isCached = parent !== undefined && parent.state !== "pending" && !created.fork.follows(parent.created.fork);
    const tracked: Tracked = {
      created,
      hasCallback: awaited !== undefined,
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

  /**
   * After `return locks.acquire()`, V8 awaits that promise in a job of its own, and calls no hook at the `return`. So the job goes on
   * from where the returned promise was created, if the same work has created it.
   */
  #adopt({ created }: Tracked, log: TaskStepLog): void {
    const { step, fork, preparing } = this.cursor;
    if (preparing !== "fetch" && created.fork?.follows(fork) === true)
      this.cursor = { step: log.join(step, created.step), fork: created.fork, preparing };
  }

  readonly #onSettled = (promise: object): void => {
    const tracked = this.#promises.get(promise);
    const log = this.findLog();
    if (tracked === undefined || log === undefined) return;
    const { cursor } = this;
    const { step, fork } = tracked.created;
    if (cursor.fork?.follows(fork) === true) {
      tracked.state = "own";
      tracked.result = log.join(cursor.step, tracked.items);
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
    this.#collector = undefined;
    this.cursor = this.#resume(tracked);
    this.#adopting = tracked.hasCallback ? undefined : this.cursor;
    tracked.hasCallback = false;
  };

  #resume({ created, parent, all }: Tracked): Cursor {
    const log = this.findLog();
    if (log === undefined || parent?.result === undefined || parent.result === created.step) return created;
    const isOwn = parent.state === "own" && created.fork?.follows(parent.created.fork) === true;
    const step = isOwn ? log.join(created.step, parent.result) : log.wake(created.step, parent.result);
    if (isOwn && all?.state === "pending") all.items = log.join(step, all.items);
    // Within `fetch`, only its own call counts.
    return step === created.step || created.preparing === "fetch" ? created : { step, fork: created.fork };
  }
}

export const chains = new Chains();
