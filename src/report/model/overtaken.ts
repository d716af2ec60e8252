import type { Messages, ReportModel } from "./model.ts";

const known = new WeakMap<Messages, Uint8Array>();

/**
 * True if a message arrived after one that was sent later on the same link.
 *
 * Computed from the columns on the first query, so the page needs no data for it. For several copies, the first
 * arrival counts.
 */
export function isOvertaken({ messages, names }: Pick<ReportModel, "messages" | "names">, row: number): boolean {
  let rows = known.get(messages);
  if (rows === undefined) known.set(messages, (rows = overtakenRows(messages, names.length)));
  return rows[row] === 1;
}

/** From the last sending back: on each link, the earliest arrival of what was sent later. */
function overtakenRows({ sent, took, from, to, fate, flags }: Messages, names: number): Uint8Array {
  const rows = new Uint8Array(sent.length);
  const earliest = new Float64Array(names * names).fill(Infinity);
  for (let row = sent.length - 1; row >= 0; row--) {
    if ((fate[row] as number) !== -1 || isSecondCopy(flags[row] as number)) continue;
    const link = (from[row] as number) * names + (to[row] as number);
    const arrival = (sent[row] as number) + (took[row] as number);
    if (arrival > (earliest[link] as number)) rows[row] = 1;
    else earliest[link] = arrival;
  }
  return rows;
}

/** True if a row is an additional copy of a message, made by the network. */
export function isSecondCopy(flags: number): boolean {
  return (flags & 2) !== 0;
}
