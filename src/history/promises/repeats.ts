// An entry that a list shows more often than it was sent.
import { isAnswered, listLastReads, type Exchange, type Write } from "./audit.ts";
import type { Evidence } from "./registers.ts";

export interface Repeat {
  readonly read: Exchange;
  readonly write: Write;
  readonly mark: string;
  /** How often its value was sent. A client that tries a request again may add an entry with each attempt. */
  readonly sent: number;
}

export function listRepeats({ audit, writes }: Evidence): Repeat[] {
  const reads = listLastReads(audit)
    .flat()
    .filter((read) => isAnswered(read) && read.repeats !== undefined);
  if (reads.length === 0) return [];
  const senders = new Map<string, Write[]>();
  for (const write of writes)
    for (const mark of [...write.marks, ...(write.resent ?? [])])
      if (mark !== write.key) senders.getOrInsertComputed(mark, () => []).push(write);
  return reads.flatMap((read) =>
    Object.entries(read.repeats ?? {}).flatMap(([mark, times]) => {
      const own = senders.get(mark) ?? [];
      const sent = own.reduce((sum, { attempts }) => sum + attempts, 0);
      return own[0] === undefined || times <= sent ? [] : { read, write: own[0], mark, sent };
    }),
  );
}
