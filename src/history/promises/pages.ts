// Tells a list that shows only one page from a list that has lost entries. A store that loses some writes still grows, and a page does not.
import { isAnswered, isSuccess, keepWrittenMarks, nameSubject, type Audit, type Exchange } from "./audit.ts";

/** A shorter list may be the concurrent values of one key. */
const PAGE_MIN = 3;

/** The audit as the judges read it: only with written marks, and with its pages flagged. */
export function prepareAudit(recorded: Audit): Audit {
  const audit = { ...recorded, exchanges: keepWrittenMarks(recorded) };
  const sizes = audit.steps.map(({ isWrite }, step) => (isWrite ? undefined : findPageSize(audit, step)));
  const exchanges = audit.exchanges.map((read) =>
    read.entries !== undefined && read.entries === sizes[read.step] ? { ...read, isPage: true } : read,
  );
  return { ...audit, exchanges };
}

/** @returns the greatest length of a step's list, if it kept that length through as many further writes as a page has at least. */
function findPageSize({ steps, exchanges }: Audit, step: number): number | undefined {
  const reads = exchanges.filter((read) => read.step === step && isAnswered(read));
  const size = reads.reduce((most, { entries = 0 }) => Math.max(most, entries), 0);
  const writes = exchanges.filter((write) => steps[write.step]?.isWrite === true && isSuccess(write));
  const shown = new Set(reads.flatMap(({ marks }) => marks));
  const adders = new Set(writes.flatMap((write) => (write.marks.some((mark) => shown.has(mark)) ? write.step : [])));
  // A list of constant length beside one value, such as its tags, is no page.
  const rounds = new Map(writes.flatMap(({ marks, round }) => marks.map((mark) => [mark, round] as const)));
  const isList = reads.some(({ marks }) => new Set(marks.map((mark) => rounds.get(mark))).size >= PAGE_MIN);
  if (!isList) return undefined;

  const staysFull = (full: readonly Exchange[]): boolean => {
    const [first, last] = [full[0], full.at(-1)] as [Exchange, Exchange];
    const between = writes.filter(
      (write) =>
        adders.has(write.step) &&
        (first.key === "" || write.key === first.key) &&
        write.begunAt > first.time &&
        write.time < last.begunAt,
    );
    return between.length >= PAGE_MIN;
  };
  const subjects = [...Map.groupBy(reads, nameSubject).values()];
  return subjects.flatMap((own) => listFullSpells(own, size)).some(staysFull) ? size : undefined;
}

/** The reads of this length, divided wherever a member's list got shorter. A list that is lost and grows again is no page. */
function listFullSpells(reads: readonly Exchange[], size: number): Exchange[][] {
  const spells: Exchange[][] = [[]];
  for (const read of reads) {
    const spell = spells.at(-1) as Exchange[];
    if (read.entries === size) spell.push(read);
    else if (spell.some(({ node }) => node === read.node)) spells.push([]);
  }
  return spells.filter((spell) => spell.length > 0);
}
