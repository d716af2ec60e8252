import type { GroupView } from "./group-view.ts";
import type { LogView } from "./log-view.ts";

/**
 * True if these members can elect a leader among themselves. A witness may know of newer entries than all possible
 * leaders. Then a member with those entries is needed.
 */
export function canElect(members: readonly number[], group: GroupView, logs: LogView): boolean {
  if (!group.hasWitnesses) return true;
  const isAhead = (a: number, b: number): boolean => {
    const lastA = logs.length(a);
    const lastB = logs.length(b);
    const termA = logs.term(a, lastA);
    const termB = logs.term(b, lastB);
    return termA === termB ? lastA > lastB : termA > termB;
  };
  return members.some(
    (one) => group.mayLead(one) && group.isQuorum((voter) => members.includes(voter) && !isAhead(voter, one)),
  );
}
