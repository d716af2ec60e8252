import { namePlace } from "../../races/call-watch.ts";
import type { Change } from "../../races/experiment.ts";
import { joinPlace } from "../../races/noise.ts";
import type { List } from "./list.ts";
import type { Visit, Walk } from "./walk.ts";

/** Share of the writing routes above which a place is written by all. */
export const COMMON_SHARE = 0.6;
const LOG_NAME = /audit|(^|[_:.])logs?([_:]|$)|history|activit|telemetry|metrics/i;
const COUNTER_NAME = /(^|[^a-z])(ids?|seq(uence)?|next|serial|metrics|hits)([^a-z]|$)|[a-z]Id$|^next[A-Z]/;

/**
 * Places that say nothing about the service's data: those that the idle stack, a repeated read or a refused request writes, the
 * keys that a read fills, logs, and counters of ids or statistics.
 */
export function findBookkeeping({ facts }: List, { visits, revisits, idle }: Walk): string[] {
  const read = new Set(visits.flatMap(({ answer }) => answer.calls.flatMap(({ reads }) => reads)));
  const isUnread = ({ server, place, holds }: Change): boolean =>
    holds === "rows" && !read.has(namePlace(server, place));
  const sideEffects = facts.flatMap(({ isRead, isFixture }, i) => {
    const { first, second } = revisits[i] ?? {};
    const own = visits[i];
    const again = first?.answer.type === "accepted" ? second : undefined;
    const fills =
      isRead && own?.answer.type === "accepted"
        ? own.changes.filter(({ holds, type }) => holds === "keys" && type !== "gone")
        : [];
    const idleOnes = [own, again].filter((one) => one?.answer.type === "refused" || (one === again && isRead));
    return isFixture ? [] : [...fills, ...idleOnes.flatMap((one) => one?.changes ?? [])];
  });
  const incidental = [...idle.changes, ...sideEffects].filter(
    (change) => change.column !== undefined || change.holds === "keys" || isUnread(change),
  );
  const writers = visits.flatMap(({ changes }, i) =>
    changes.length === 0 || facts[i]?.isFixture ? [] : { route: facts[i]?.route, changes },
  );
  const countRoutes = (isMeant: (change: Change) => boolean): number =>
    new Set(writers.filter(({ changes }) => changes.some(isMeant)).map(({ route }) => route)).size;
  const added = new Set(
    writers.flatMap(({ changes }) => changes.filter(({ holds }) => holds !== "effects").map(({ place }) => place)),
  );
  const common = Math.max(3, COMMON_SHARE * countRoutes(() => true));
  const logs = [...added].filter(
    (place) =>
      (LOG_NAME.test(place) || countRoutes((change) => change.place === place) > common) &&
      countRoutes((change) => change.place === place && change.type !== "new") === 0,
  );
  return [...incidental.map(({ place, column }) => joinPlace(place, column)), ...logs, ...listCounters(visits)];
}

/** Keys with such a name that requests only ever increment. A number that a refused request has used up is no damage. */
function listCounters(visits: readonly Visit[]): string[] {
  const calls = visits.flatMap(({ answer }) => answer.calls);
  const isOnlyIncremented = (name: string): boolean =>
    calls.every(({ writes, step }) => !writes.includes(name) || step.request?.change === "adds");
  return visits
    .flatMap(({ changes }) => changes)
    .filter(
      ({ server, place, holds, value }) =>
        holds === "keys" &&
        COUNTER_NAME.test(place) &&
        /^\d+$/.test(typeof value === "string" ? value : "") &&
        isOnlyIncremented(namePlace(server, place)),
    )
    .map(({ place }) => place);
}
