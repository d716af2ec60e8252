import type { GroupView } from "./group-view.ts";
import type { LogView } from "./log-view.ts";

/**
 * True if these members can elect a leader among themselves. A witness may know of newer entries than all possible
 * leaders. Then a member with those entries is needed. And a candidate counts votes by the last change of members that it knows.
 */
export function canElect(members: readonly number[], group: GroupView, logs: LogView): boolean {
  if (!group.hasWitnesses && group.version === 0) return true;
  const isAhead = (a: number, b: number): boolean => {
    const lastA = logs.length(a);
    const lastB = logs.length(b);
    const termA = logs.term(a, lastA);
    const termB = logs.term(b, lastB);
    return termA === termB ? lastA > lastB : termA > termB;
  };
  return members.some((one) => {
    const votes = (voter: number): boolean => members.includes(voter) && !isAhead(voter, one);
    return group.mayLead(one) && group.isQuorum(votes) && group.isQuorumAt(one, votes);
  });
}
