import type { Messages, ReportModel } from "./model.ts";

const known = new WeakMap<Messages, Map<number, boolean>>();

/**
 * True if a message arrived after one that was sent later on the same link.
 *
 * Computed from the columns on the first query, so the page needs no data for it. For several copies, the first
 * arrival counts.
 */
export function isOvertaken({ messages }: Pick<ReportModel, "messages">, row: number): boolean {
  let rows = known.get(messages);
  if (rows === undefined) known.set(messages, (rows = new Map<number, boolean>()));
  let answer = rows.get(row);
  if (answer === undefined) rows.set(row, (answer = hasFasterSuccessor(messages, row)));
  return answer;
}

/** Looks only at the messages that were sent while this one was on its way. */
function hasFasterSuccessor({ sent, took, from, to, fate, flags }: Messages, row: number): boolean {
  const isFirstArrival = (copy: number): boolean => fate[copy] === -1 && !isSecondCopy(flags[copy] as number);
  if (!isFirstArrival(row)) return false;
  const arrival = (sent[row] as number) + (took[row] as number);
  for (let later = row + 1; later < sent.length && (sent[later] as number) < arrival; later++) {
    if (from[later] !== from[row] || to[later] !== to[row] || !isFirstArrival(later)) continue;
    if ((sent[later] as number) + (took[later] as number) < arrival) return true;
  }
  return false;
}

/** True if a row is an additional copy of a message, made by the network. */
export function isSecondCopy(flags: number): boolean {
  return (flags & 2) !== 0;
}
