// Native code of HTTP/2 sends its frames in immediates of the real event loop, which no drain can run. After an event
// that left some, the kernel lets the real loop turn until they are done. No virtual time passes meanwhile.

import { createHook, executionAsyncResource } from "node:async_hooks";
import type { Shims } from "./calls.ts";
import { mainProcess } from "./main-realm.ts";
import { outsideNodes, sandbox } from "./sandbox.ts";

/** Captured before the patches are installed. */
const realImmediate = setImmediate;
const setCapture = mainProcess.setUncaughtExceptionCaptureCallback.bind(mainProcess);
const listResources = mainProcess.getActiveResourcesInfo.bind(mainProcess);

/** The kernel's part in a wait. */
export interface Resumable {
  /** Enters the node again, for its real callbacks. */
  resume(): void;
  /** Leaves it, because other callbacks of the real process run in the same turns. */
  suspend(): void;
}

/** The processes that own real async resources, and the waits for their immediates. */
class RealTurns {
  /** A token for each process. Some resources are never collected, and must not keep their program in memory. */
  readonly #users = new WeakMap<Shims, symbol>();
  readonly #owners = new WeakMap<object, symbol>();
  /** One for each kernel that waits. */
  readonly #waits = new Map<symbol | undefined, Resumable>();
  #resumed: { readonly wait: Resumable; readonly restore: () => void } | undefined;
  /** Depth of nested callbacks. */
  #depth = 0;

  /** From now on, real async resources that the running process creates are its own. */
  allow(): void {
    outsideNodes(() => sandbox.applyOnce(this.#enableHook));
    if (sandbox.shims !== undefined && !this.#users.has(sandbox.shims)) this.#users.set(sandbox.shims, Symbol());
  }

  isAllowed(shims: Shims | undefined): boolean {
    return shims !== undefined && this.#users.has(shims);
  }

  /** True if a process may have left real immediates. */
  arePending(shims: Shims): boolean {
    return this.#users.has(shims) && this.#hasImmediates();
  }

  /** Lets the real event loop turn until no immediate is left. */
  wait(shims: Shims, wait: Resumable): Promise<void> {
    const token = this.#users.get(shims);
    this.#waits.set(token, wait);
    this.#depth = 0;
    return new Promise((resolve) => {
      const check = (): void => {
        this.#switchTo(undefined);
        // Each other wait has one immediate of its own.
        if (this.#hasImmediates(this.#waits.size - 1)) realImmediate(check);
        else resolve(void this.#waits.delete(token));
      };
      realImmediate(check);
    });
  }

  /** Node.js also counts the immediates of its native code. */
  #hasImmediates(ignored = 0): boolean {
    return listResources().filter((type) => type === "Immediate").length > ignored;
  }

  readonly #enableHook = (): (() => void) => {
    const hook = createHook({
      init: (_id, type, _trigger, resource) => {
        const token = type === "PROMISE" ? undefined : sandbox.shims && this.#users.get(sandbox.shims);
        if (token !== undefined) this.#owners.set(resource, token);
      },
      before: () => {
        if (this.#waits.size === 0 || this.#depth++ > 0) return;
        const resource = outsideNodes(executionAsyncResource);
        // A promise continues the callback before it.
        if (resource instanceof Promise) return;
        const owner = this.#owners.get(resource);
        this.#switchTo(owner && this.#waits.get(owner));
      },
      after: () => {
        if (this.#depth > 0) this.#depth--;
      },
    }).enable();
    return () => void hook.disable();
  };

  #switchTo(wait: Resumable | undefined): void {
    if (wait === this.#resumed?.wait) return;
    this.#resumed?.restore();
    this.#resumed?.wait.suspend();
    this.#resumed = wait && { wait, restore: captureUncaught() };
    wait?.resume();
  }
}

/** Routes uncaught errors to the running node. @returns the undo function. */
function captureUncaught(): () => void {
  // Listeners would not do: in a forked process, adding one queues a tick, which would cause the next switch.
  if (mainProcess.hasUncaughtExceptionCaptureCallback()) return () => undefined;
  setCapture((error) => sandbox.onError?.(error));
  return () => setCapture(null);
}

export const realTurns = new RealTurns();
