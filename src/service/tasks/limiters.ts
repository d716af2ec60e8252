// These limiters call a waiting function from the task that has just finished, so it would seem to have that task's lock and request.
import { readPath, wrapMethod, type AnyFunction, type Driver } from "../../sim/drivers.ts";
import { flow } from "./flow.ts";

export const LIMITERS: readonly Driver[] = [
  { file: /\/p-queue\/dist\/priority-queue\.js$/, adapt: (exports) => followQueue(exports, () => true) },
  // The queue of p-limit 3. The current version waits on a promise. Any other user of it must get its own values back.
  { file: /\/yocto-queue\/index\.js$/, adapt: (exports) => followQueue(exports, ({ name }) => name === "bound run") },
];

/** The queue keeps the functions themselves, since a limiter may look for one to remove it. */
function followQueue(exports: unknown, isWaiting: (work: AnyFunction) => boolean): void {
  const prototype = readPath(readPath(exports, "default") ?? exports, "prototype");
  const bound = new WeakMap<object, AnyFunction>();
  wrapMethod(prototype, "enqueue", (call, [work]) => {
    if (typeof work === "function" && isWaiting(work as AnyFunction) && !bound.has(work))
      bound.set(work, flow.bind(work as AnyFunction));
    return call();
  });
  wrapMethod(prototype, "dequeue", (call) => {
    const work = call();
    return bound.get(work as object) ?? work;
  });
}
