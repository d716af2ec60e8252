import type { Timers } from "./timers.ts";

export interface TimeLimit {
  readonly timers: Timers;
  /** Name of the timer. */
  readonly name: string;
  readonly limitMs: number;
  readonly createError: () => Error;
}

/** Settles as `work` does, or rejects at the limit. The work itself goes on. */
export function withinLimit<Value>(work: Promise<Value>, limit: TimeLimit): Promise<Value> {
  return new Promise((resolve, reject) => {
    const timer = limit.timers.create(limit.name, () => reject(limit.createError()));
    timer.arm(limit.limitMs);
    work.finally(() => timer.cancel()).then(resolve, reject);
  });
}
