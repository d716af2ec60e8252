// What the commands share that take elements from the first of several lists or sorted sets.
import { Wait, type AwaitedKeys, type WaitOptions } from "../engine/waiting.ts";
import { NO_ARRAY, type Reply } from "../resp/reply.ts";
import type { Db } from "./command.ts";

export interface Pop extends Omit<AwaitedKeys, "serve"> {
  /** @returns `undefined` if there is no such key. @throws {ReplyError} `WRONGTYPE` */
  readonly take: (key: string) => Reply | undefined;
}

/** @returns `undefined` if none of the keys exists. */
export function popFirst({ keys, take }: Pop): Reply | undefined {
  for (const key of keys) {
    const reply = take(key);
    if (reply !== undefined) return reply;
  }
  return undefined;
}

export function popOrWait(db: Db, pop: Pop, options: Pick<WaitOptions, "timeoutMs" | "atOnce">): Reply | Wait {
  // A key of another type is an error at once, but does not end a wait.
  const serve = (key: string): Reply | undefined =>
    db.find(key)?.value instanceof pop.type ? pop.take(key) : undefined;
  return popFirst(pop) ?? new Wait({ ...options, late: NO_ARRAY, awaited: { ...pop, serve } });
}
