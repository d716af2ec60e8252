// The times in which two nodes acknowledged writes, and should not have.
//
// That any two nodes acknowledge writes is normal where standbys forward them. It shows two leaders only if no path joined the two
// nodes, or if one node alone acknowledges writes without faults.
import type { Micros } from "../../trace/record.ts";
import type { Span } from "../regular/tally.ts";
import type { Sides } from "./cuts.ts";
import type { Rivalry } from "./rivalry.ts";
import type { Answer } from "./serving-log.ts";
import { byCodeUnit } from "../../data/plain.ts";

export interface Overlap extends Span {
  readonly nodes: readonly string[];
  readonly step: string;
  readonly writes: Rivalry["writes"];
}

/** The writes that one node has acknowledged in a row. It lasts from the first answer to the beginning of the last request. */
interface Spell extends Span {
  readonly server: string;
  readonly writes: readonly Answer[];
}

interface OverlapCircumstances {
  readonly sides: readonly Sides[];
  readonly hasSoleServer: boolean;
}

/** @returns them in order, and joined where they meet. */
export function listOverlaps(writes: readonly Answer[], { sides, hasSoleServer }: OverlapCircumstances): Overlap[] {
  const sorted = writes.toSorted((a, b) => a.begunAt - b.begunAt);
  if (hasSoleServer) return join(findPairs(listSpells(sorted), () => true));
  let next = 0;
  const found = sides.flatMap(({ from, to, sideOf }) => {
    const within: Answer[] = [];
    for (; (sorted[next]?.begunAt ?? Infinity) < to; next++) within.push(sorted[next] as Answer);
    const spells = listSpells(within.filter(({ begunAt, time }) => begunAt >= from && time <= to));
    return findPairs(spells, (a, b) => sideOf.get(a) !== sideOf.get(b));
  });
  return join(found);
}

function listSpells(writes: readonly Answer[]): Spell[] {
  const known = writes.filter(({ server, isServed, isAcknowledged }) => server !== "" && isServed === isAcknowledged);
  return [...Map.groupBy(known, ({ server }) => server)].flatMap(([server, own]) => {
    const rows: Answer[][] = [[]];
    for (const write of own) {
      if (write.isAcknowledged) rows.at(-1)?.push(write);
      else if (rows.at(-1)?.length !== 0) rows.push([]);
    }
    const spells = rows.map((row) => ({ server, writes: row, from: row[0]?.time ?? 0, to: row.at(-1)?.begunAt ?? 0 }));
    return spells.filter(({ from, to }) => to > from);
  });
}

function findPairs(spells: readonly Spell[], areRivals: (one: string, other: string) => boolean): Overlap[] {
  const found: Overlap[] = [];
  let open: Spell[] = [];
  for (const later of spells.toSorted((a, b) => a.from - b.from)) {
    open = open.filter(({ to }) => to > later.from);
    for (const earlier of open) {
      const span = { from: later.from, to: Math.min(earlier.to, later.to) };
      // A node that nobody has asked for a while may have handed over, and taken over again.
      const areBothSeen = [earlier, later].every((spell) => hasWriteWithin(spell, span));
      if (areBothSeen && areRivals(earlier.server, later.server))
        found.push({
          ...span,
          nodes: [earlier.server, later.server].sort(byCodeUnit),
          step: later.writes[0]?.step ?? "",
          writes: [findWrite(later, later.from), findWrite(earlier, later.from)],
        });
    }
    open.push(later);
  }
  return found;
}

/** The first acknowledgement of a spell from this time on. */
function findWrite({ server, writes }: Spell, from: Micros): Rivalry["writes"][number] {
  const { record, time } = writes.find((write) => write.time >= from) as Answer;
  return { node: server, record, time };
}

function hasWriteWithin({ writes }: Spell, { from, to }: Span): boolean {
  return writes.some(({ begunAt, time }) => time >= from && begunAt <= to);
}

function join(overlaps: readonly Overlap[]): Overlap[] {
  const joined: Overlap[] = [];
  for (const next of overlaps.toSorted((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    const end: Micros = last?.to ?? -Infinity;
    if (last === undefined || next.from > end) joined.push(next);
    else joined[joined.length - 1] = { ...last, to: Math.max(end, next.to) };
  }
  return joined;
}
