// The times in which two nodes acknowledged writes, and should not have.
//
// Two nodes may both acknowledge a write that only one of them has made, since a standby can forward it. So an acknowledgement shows a
// second writer only if no path joined the two nodes, or if the caller knows that its node has not forwarded it.
import type { Micros } from "../../trace/record.ts";
import type { Span } from "../regular/tally.ts";
import type { Sides } from "./cuts.ts";
import type { Rivalry } from "./rivalry.ts";
import type { Answer } from "../../model/answers.ts";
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
  /** True for an acknowledgement that is certainly the server's own. Without it, only those on two sides of a cut count. */
  readonly isOwn?: ((write: Answer) => boolean) | undefined;
  /** The moments at which a node stopped running or a link was cut, in order. Each may have deposed a leader. */
  readonly breaks: readonly Micros[];
  /** The node that acknowledged the last write before the given ones. */
  readonly firstLeader?: string | undefined;
}

type Past = Pick<OverlapCircumstances, "breaks" | "firstLeader">;

/** @returns them in order, and joined where they meet. */
export function listOverlaps(writes: readonly Answer[], { sides, isOwn, ...past }: OverlapCircumstances): Overlap[] {
  const sorted = writes.toSorted((a, b) => a.begunAt - b.begunAt);
  const own = isOwn && sorted.map((write) => (write.isAcknowledged && !isOwn(write) ? asRefused(write) : write));
  let next = 0;
  const found = sides.flatMap(({ from, to, sideOf }) => {
    const within: Answer[] = [];
    for (; (sorted[next]?.begunAt ?? Infinity) < to; next++) within.push(sorted[next] as Answer);
    const spells = listSpells(within.filter(({ begunAt, time }) => begunAt >= from && time <= to));
    return findPairs(spells, past, (a, b) => sideOf.get(a) !== sideOf.get(b));
  });
  return join([...findPairs(listSpells(own ?? []), past, () => true), ...found]);
}

export function asRefused(write: Answer): Answer {
  return { ...write, isServed: false, isAcknowledged: false };
}

/** A node that sends its client on to another node has refused the write, although the client sees only that other node's answer. */
function withRedirect(write: Answer): Answer[] {
  const { asked, server } = write;
  if (asked === "" || asked === server) return [write];
  return [asRefused({ ...write, server: asked }), write];
}

function listSpells(writes: readonly Answer[]): Spell[] {
  const known = writes
    .flatMap(withRedirect)
    .filter(({ server, isServed, isAcknowledged }) => server !== "" && isServed === isAcknowledged);
  return [...Map.groupBy(known, ({ server }) => server)].flatMap(([server, own]) => {
    const rows: Answer[][] = [[]];
    for (const write of own) {
      if (write.isAcknowledged) rows.at(-1)?.push(write);
      else if (rows.at(-1)?.length !== 0) rows.push([]);
    }
    return rows.map((row) => ({ server, writes: row, ...measureSpell(row) })).filter(({ from, to }) => to > from);
  });
}

function measureSpell(writes: readonly Answer[]): Span {
  return { from: writes[0]?.time ?? 0, to: writes.at(-1)?.begunAt ?? 0 };
}

/**
 * True if the rival has acknowledged a write between two writes of this spell that no break separates.
 *
 * n1 writes and is paused, n2 writes and is paused, n1 writes again, and later n2. All clients wait at the paused node, so nobody sees
 * a refusal, and the two spells interleave. But one node led at a time.
 */
function isInterrupted({ writes }: Spell, rival: Spell, breaks: readonly Micros[]): boolean {
  const countBreaks = (until: Micros): number => breaks.findLastIndex((time) => time < until) + 1;
  const undisturbed = writes.filter(({ begunAt, time }) => countBreaks(begunAt) === countBreaks(time));
  return Map.groupBy(undisturbed, ({ time }) => countBreaks(time))
    .values()
    .map(measureSpell)
    .some(({ from, to }) => rival.writes.some(({ begunAt, time }) => begunAt >= from && time <= to));
}

function findPairs(
  spells: readonly Spell[],
  { breaks, firstLeader }: Past,
  areRivals: (one: string, other: string) => boolean,
): Overlap[] {
  const found: Overlap[] = [];
  let open: Spell[] = [];
  for (const later of spells.toSorted((a, b) => a.from - b.from)) {
    open = open.filter(({ to }) => to > later.from);
    for (const earlier of open) {
      const span = { from: later.from, to: Math.min(earlier.to, later.to) };
      // A node that nobody has asked for a while may have handed over, and taken over again.
      const areBothSeen = [earlier, later].every((spell) => hasWriteWithin(spell, span));
      if (!areBothSeen || !areRivals(earlier.server, later.server)) continue;
      if (isInterrupted(earlier, later, breaks) || isInterrupted(later, earlier, breaks))
        found.push({
          ...span,
          nodes: [earlier.server, later.server].sort(byCodeUnit),
          step: later.writes[0]?.step ?? "",
          writes: isBack(later, earlier, { spells, breaks, firstLeader })
            ? [findLastWrite(earlier, later.from), findWrite(later, later.from)]
            : [findWrite(later, later.from), findWrite(earlier, later.from)],
        });
    }
    open.push(later);
  }
  return found;
}

/** True for an old leader that goes on, as after a pause: it led before its rival, whom nothing has deposed since. */
function isBack(
  later: Spell,
  earlier: Spell,
  { spells, breaks, firstLeader }: Past & { readonly spells: readonly Spell[] },
): boolean {
  const hasLed =
    later.server === firstLeader || spells.some(({ server, from }) => server === later.server && from < earlier.from);
  return hasLed && !breaks.some((time) => earlier.from < time && time <= later.from);
}

function findLastWrite({ server, writes }: Spell, until: Micros): Rivalry["writes"][number] {
  const { record, time } = writes.findLast((write) => write.time <= until) as Answer;
  return { node: server, record, time };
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
