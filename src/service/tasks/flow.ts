// Carries a scope over promises and ticks. An `AsyncLocalStorage` would add symbols to promises, which a program may print, and
// could not pass a loop's new round back to the function that awaits it.
// Deno lacks `promiseHooks`, and must get as far as the refusal of its nodes.
import v8 from "node:v8";
import { outsideNodes, sandbox } from "../../sim/node/patches/sandbox.ts";
import { chains, type Cursor } from "./chains.ts";
import { createHiddenField } from "./hidden-field.ts";
import { enterLibrary, isLaterRound, UNKNOWN, type CodeStack, type TaskScope } from "./scope.ts";

interface Tracked {
  scope: TaskScope;
  /** The promise that it waits for. */
  parent: Tracked | undefined;
  readonly onContinue: (() => void) | undefined;
}

/** The code after an `await`, or a callback of `then`. */
export interface Continuation {
  readonly scope: TaskScope;
  /** The frames that wait. */
  readonly frames?: TaskScope["entry"];
  /** Called when it runs. */
  readonly onContinue?: () => void;
}

/** Chooses the scopes of code that promises run later. */
export interface Guide {
  /** @param hook  The frames from this function on are the simulator's. */
  readStack(hook: (...args: never[]) => unknown): CodeStack;
  /** For the `then` method of a value that is being awaited. */
  enterThenable(stack: CodeStack): TaskScope;
  enterContinuation(stack: CodeStack): Continuation;
  /** A promise of this scope was rejected, and has no handler. */
  onRejection(scope: TaskScope): void;
}

/** The scope of the running code. Like the sandbox, it exists once for a thread. */
class Flow {
  scope: TaskScope = UNKNOWN;
  /** Counts callbacks, so it is equal within one synchronous run of code. */
  turn = 0;
  /** Returns the guide of the running process, if its run explains. */
  findGuide: () => Guide | undefined = () => undefined;
  readonly #promises = createHiddenField<Tracked>();
  /** The promise that was created last, if it has a parent and nothing has happened since. */
  #latest: object | undefined;
  /** The promise that was created last, if it has no parent. */
  #latestRoot: object | undefined;

  /** Runs work in a scope. Frames below this call belong to other work. */
  enterScope<T>(scope: TaskScope, work: () => T): T {
    const before = this.scope;
    this.scope = scope;
    try {
      return work();
    } finally {
      this.scope = before;
    }
  }

  /** As {@link enterScope}, for work that continues another task than the running one. */
  resume<T>(scope: TaskScope, cursor: Cursor, work: () => T): T {
    return chains.enter(cursor, () => this.enterScope(scope, work));
  }

  /**
   * Binds a callback to the running task, and to a scope or to the one that a function chooses at each call.
   *
   * @param stepType  The step with which each call begins.
   */
  bind<Args extends readonly unknown[], Result>(
    callback: (this: unknown, ...args: Args) => Result,
    scope: TaskScope | (() => TaskScope) = this.scope,
    stepType?: "tick" | "answer",
  ): (this: unknown, ...args: Args) => Result {
    const { cursor } = chains;
    return function (...args) {
      flow.turn++;
      // A pool makes its call only after it has bound the callback.
      const isAfterCall = stepType === "answer" && chains.cursor.step?.follows(cursor.step) === true;
      const position = isAfterCall ? { step: chains.cursor.step, fork: cursor.fork } : cursor;
      return flow.resume(typeof scope === "function" ? scope() : scope, position, () => {
        if (stepType !== undefined) chains.add(stepType);
        return Reflect.apply(callback, this, args);
      });
    };
  }

  /** @returns a function that removes the hooks. */
  readonly install = (): (() => void) => {
    return outsideNodes(() =>
      v8.promiseHooks.createHook({
        init: this.#onInit,
        settled: (promise) => this.#onResolve(promise),
        before: (promise) => this.#onContinue(promise),
        after: () => {
          this.scope = UNKNOWN;
          this.#latest = undefined;
        },
      }),
    ) as () => void;
  };

  /** @returns the undo function. */
  readonly followTicks = (): (() => void) => {
    sandbox.bindTick = (callback) => this.bind(callback);
    sandbox.watchRejection = (promise) => this.findGuide()?.onRejection(this.#promises.get(promise)?.scope ?? UNKNOWN);
    return () => {
      sandbox.watchRejection = undefined;
      sandbox.bindTick = undefined;
      this.scope = UNKNOWN;
    };
  };

  readonly #onInit = (promise: object, parent: object | undefined): void => {
    const guide = this.findGuide();
    if (guide === undefined) return;
    const awaited = parent && this.#promises.get(parent);
    // A promise that no node has created is the simulator's, which sends each segment from one.
    const stack = awaited && guide.readStack(this.#onInit);
    // `await` puts a promise around a thenable, and at once derives another from it. A chain of `then` calls looks the same.
    if (stack && parent === this.#latest) awaited.scope = guide.enterThenable(stack);
    const { scope, frames, onContinue }: Continuation =
      stack === undefined ? { scope: this.scope } : guide.enterContinuation(stack);
    // So does `Promise.all` with each item, but its promise has no parent.
    if (awaited !== undefined && parent === this.#latestRoot && frames !== undefined)
      awaited.scope = enterLibrary(awaited.scope, frames);
    this.#latestRoot = parent === undefined ? promise : undefined;
    this.#promises.add(promise, { scope, parent: awaited, onContinue });
    this.#latest = parent && promise;
  };

  #onResolve(promise: object): void {
    const tracked = this.#promises.get(promise);
    if (tracked === undefined) return;
    // The promise that `await` puts around a value settles without a continuation.
    tracked.onContinue?.();
    if (isLaterRound(this.scope, tracked.scope)) tracked.scope = moveToRound(tracked.scope, this.scope);
    this.#latest = tracked.parent = undefined;
  }

  #onContinue(promise: object): void {
    const { scope = UNKNOWN, parent, onContinue } = this.#promises.get(promise) ?? {};
    onContinue?.();
    this.scope = parent !== undefined && isLaterRound(parent.scope, scope) ? moveToRound(scope, parent.scope) : scope;
    this.#latest = undefined;
    this.turn++;
  }
}

function moveToRound(scope: TaskScope, { task, round }: TaskScope): TaskScope {
  return { ...scope, task, round };
}

export const flow = new Flow();
