import { invalidType, outOfRange } from "../argument-errors.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shim, Shims } from "../shim.ts";
import type { Timeout } from "./process-timers.ts";

/** An object of the program that is its own timer. */
interface Enrolled {
  _idleTimeout?: number;
  _onTimeout?: () => void;
}

/** `timers.enroll` and related functions, which Node.js has until version 22. Old versions of `mysql` and `spdy` use them. */
export function legacyTimers({ timers }: NodeProcess): Shims {
  const running = new WeakMap<object, Timeout>();
  const activate =
    (hasRef: boolean): Shim =>
    ([given]) => {
      const item = given as Enrolled;
      const { _idleTimeout: delay = -1 } = item;
      if (delay < 0) return;
      running.get(item)?.close();
      const timeout = timers.after({ callback: () => item._onTimeout?.(), delay, name: "timers.active" });
      running.set(item, hasRef ? timeout : timeout.unref());
    };
  const enroll = (item: Enrolled, delay: number): void => {
    running.get(item)?.close();
    item._idleTimeout = delay;
  };
  return {
    "node:timers.active": activate(true),
    "node:timers._unrefActive": activate(false),
    "node:timers.unenroll": ([item]) => enroll(item as Enrolled, -1),
    "node:timers.enroll": ([item, delay]) => {
      if (typeof delay !== "number") throw invalidType("msecs", "of type number", delay);
      if (!(delay >= 0 && delay < Infinity)) throw outOfRange("msecs", "a non-negative finite number", delay);
      enroll(item as Enrolled, Math.min(delay, 2_147_483_647));
    },
  };
}
