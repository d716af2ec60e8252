// Finds a resource that asks its `FencingGuard`, and seems to let a stale write through all the same. Only its answers show that, and
// not its data, so these are warnings.
import { formatSeconds } from "../../../text/units.ts";
import type { Service } from "./service.ts";
import { formatToken } from "../../../text/tokens.ts";
import { isAnsweredAlike } from "./tokens.ts";
import { formatKind } from "./words.ts";

/** A warning for each resource that answered an older token just as it had answered a newer one. */
export function findIgnoredGuards({ actions }: Service): string[] {
  const successes = actions.flatMap(({ call, guard, to, kind }) => {
    if (guard === undefined || call?.answered?.outcome !== "ok" || !/^\d+$/.test(guard.token)) return [];
    return { call, guard, to, kind, answered: call.answered, token: BigInt(guard.token) };
  });
  successes.sort((a, b) => a.answered.record - b.answered.record);
  const warnings = new Map<string, string>();
  for (const own of Map.groupBy(
    successes,
    ({ to, kind, guard }) => `${to} ${kind} ${guard.name} ${guard.key}`,
  ).values()) {
    let newest: (typeof own)[number] | undefined;
    for (const write of own) {
      const { to, call, guard, answered, token } = write;
      if (guard.isAccepted && token > (newest?.token ?? -1n)) newest = write;
      if (newest === undefined || token >= newest.token || answered.time === newest.answered.time) continue;
      if (warnings.has(to) || !isAnsweredAlike(call, newest.call)) continue;
      const done = `${to} answered ${answered.text} to ${formatKind(write)} with fencing token ${formatToken(guard.token)} at ${formatSeconds(answered.time)}`;
      const reason = guard.isAccepted
        ? `after it had finished one with ${formatToken(newest.guard.token)}. Its guard had admitted the older one at ${formatSeconds(guard.time)}; await nothing between admit() and the write`
        : "although its guard had refused that token. If admit() returns false, write nothing and answer with an error";
      warnings.set(to, `${done}, ${reason}`);
    }
  }
  return [...warnings.values()];
}
