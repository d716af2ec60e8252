// Chooses among the printed lines of a cluster: the last ones of the node that broke the rule, those that are unusual for their node,
// and the one that announces a new leader.
import type { Moment, Period } from "../../results/cluster-explanation.ts";
import { truncateWords } from "../../trace/decoder.ts";
import { isRuntimeNotice, isUnrelatedLine, stripLogPrefix, summarizeLine } from "../../trace/log-lines.ts";
import type { PointRecord } from "../../trace/record.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { PrintedLine } from "../../results/verdict.ts";
import { shorten } from "../../text/words.ts";
import type { ClusterRun } from "./cluster-run.ts";

const PRINTED_MAX = 5;
const PRINTED_LENGTH_MAX = 160;
const QUOTE_MAX = 60;
/** Lines of one shape that are shown, if several nodes print it. */
const ALIKE_MAX = 2;
/** A line that a node prints more often than this, apart from its numbers, is routine. */
const ROUTINE_COUNT = 6;
/** Of a node that gave a wrong answer, so many last lines are shown, if they are this recent, µs. */
const LAST_OF_ANSWER = 2;
const RECENT = 1_000_000;
/** Lines that lie this close belong to one event, µs. */
const SAME_TIME = 1_000;

const LEADS = /\b(?:leads|leading|leader|primary|master|promot\w+|took over|takes over)\b/i;
const DOES_NOT_LEAD =
  /\b(?:no|not|lost|without|failed|step\w* down|resign\w*|follow\w*|waiting|(?:re)?sync\w*|connect\w*)\b/i;
/** Without one of these, or the name of a node, "primary" may only be an adjective, as in "Caching the primary state". */
const BECOMES =
  /^\W*(?:lead|primary|master)|\b(?:new|now|bec[ao]m\w+|enter\w+|elected|promot\w+|over|won|leads|leading|am|is|as)\b/i;
const ROLE_OR_TERM = /\b(?:follow(?:er|ing)|candidate|elect\w*|step(?:s|ped)? down|(?:term|epoch|view)\W{1,3}\w*\d)/i;
const DAMAGE =
  /\b(?:recover|restor|replay|truncat|roll(?:ed|s|ing)? ?back|discard|lost|corrupt|missing|abort|expire|quorum)/i;
/** A thread that dies so leaves its process running, and the line is all that shows it. */
const BROKEN_ASSERTION = /\bAssertionError\b|\bassert(?:ion)?\b.*\bfailed\b/i;
const COMPLAINT = /\b(?:error|fatal|panic|warn(?:ing)?)\b|Exception\b/i;
const FRAME = /^(?:at \S+|\.\.\. \d+ more|File ".*", line \d+|(?:\d+: )?\S+\.\w+:\d+\S*$)/;
/** A setting that a server lists at its start. */
const SETTING = /^[\w .:-]+=\S*$|^\w+: \S+$|\bset to\b/;

interface RatedLine {
  readonly line: PointRecord;
  readonly shape: string;
  /** 4 for a broken assertion, 3 for a role or a term, 2 for a loss or a recovery, 1 for another error, and 0 for the rest. */
  readonly topic: number;
  readonly score: number;
}

/** The last lines of the nodes that broke a rule. Each node after the first has only one. */
export function listLastLines(run: ClusterRun, nodes: readonly string[], until: Moment): PrintedLine[] {
  const times = { failedAt: until.time, firstFaultAt: run.faults[0]?.time };
  const [own = [], ...others] = nodes.map((node) =>
    listDistinct(run.printedBy(node).filter(({ id }) => id <= until.record)).filter(
      (line) => !isUnrelatedLine({ time: line.time, text: readLine(line) }, times),
    ),
  );
  const ofOthers = others.flatMap((lines) => lines.slice(-1)).slice(0, 2);
  return toPrinted([...own.slice(ofOthers.length - PRINTED_MAX), ...ofOthers]);
}

/** Of a line that is repeated, only the last occurrence. Frames of a stack are left out. */
function listDistinct(lines: readonly PointRecord[]): PointRecord[] {
  const last = lines
    .slice(-20 * PRINTED_MAX)
    .filter((line) => /\p{L}{2}/u.test(readLine(line)) && !FRAME.test(readLine(line)));
  return last.filter((line, i) => last.findLastIndex((other) => showLine(other) === showLine(line)) === i);
}

/**
 * For a wrong answer or an outage: the last lines of the node that answered, and the lines within a period that are most unusual for
 * their nodes. A broken assertion comes first, and then a change of role or term. Of equal ones, the rarer in the whole run counts, and then the later.
 */
export function choosePrintedLines(
  run: ClusterRun,
  nodes: readonly string[],
  period: Period & { readonly culprit?: string | undefined },
): PrintedLine[] {
  const rated = nodes.flatMap((node) => rateLines(run.printedBy(node), period));
  const last = rated
    .map(({ line }) => line)
    .filter(({ node, time }) => node === period.culprit && time >= period.to.time - RECENT)
    .sort((a, b) => a.id - b.id)
    .slice(-LAST_OF_ANSWER);
  const shown = new Map<string, number>();
  const counts = Map.groupBy(
    nodes.flatMap((node) => run.printedBy(node)),
    findShape,
  );
  const count = ({ shape }: RatedLine): number => counts.get(shape)?.length ?? 0;
  const unusual = rated
    .filter(({ topic }) => topic > 0)
    .sort((a, b) => b.score - a.score || count(a) - count(b) || b.line.id - a.line.id)
    .filter(({ shape }) => (shown.set(shape, (shown.get(shape) ?? 0) + 1).get(shape) ?? 0) <= ALIKE_MAX)
    .map(({ line }) => line);
  return toPrinted([...new Set([...last, ...unusual])].slice(0, PRINTED_MAX));
}

function toPrinted(lines: readonly PointRecord[]): PrintedLine[] {
  return lines
    .toSorted((a, b) => a.id - b.id)
    .map((line) => ({
      node: line.node,
      time: line.time,
      text: shorten(maskSecrets(showLine(line)), PRINTED_LENGTH_MAX),
    }));
}

/** One line of each shape that a node printed in a period, unless that shape is usual for it. */
function rateLines(lines: readonly PointRecord[], { from, to }: Period): RatedLine[] {
  const byShape = Map.groupBy(lines, findShape);
  return [...byShape].flatMap(([shape, same]) => {
    const earlier = same.filter(({ time }) => time < from.time);
    const line = same.findLast(({ time }) => time >= from.time && time <= to.time);
    if (line === undefined || !/\p{L}{2}/u.test(shape)) return [];
    const text = readLine(line);
    if (FRAME.test(text) || SETTING.test(text) || isRuntimeNotice(text)) return [];
    const isOfRole = LEADS.test(text) || ROLE_OR_TERM.test(text);
    const isRare = same.length <= ROUTINE_COUNT;
    // A program that starts again prints its banner again. Another term or another leader is news, although its shape is old.
    const isNews = earlier.length === 0 || (isOfRole && isRare && !earlier.some((one) => readLine(one) === text));
    if (!isNews) return [];
    const topic = BROKEN_ASSERTION.test(text) ? 4 : isOfRole ? 3 : rateTrouble(line);
    const score = topic + 2 * Number(isRare);
    return score > 0 ? [{ line, shape, topic, score }] : [];
  });
}

function findShape(line: PointRecord): string {
  return readLine(line).replace(/\w*\d\w*/g, "#");
}

function rateTrouble(line: PointRecord): number {
  return DAMAGE.test(readLine(line)) ? 2 : Number(COMPLAINT.test(String(line.fields["text"])));
}

/** The last line within a period in which a node says that it leads, or in which another node says so of it. */
export function findAnnouncement(run: ClusterRun, leader: string, { from, to }: Period): PointRecord | undefined {
  const isAnnouncement = (line: PointRecord): boolean => {
    const text = readLine(line);
    if (!LEADS.test(text) || DOES_NOT_LEAD.test(text)) return false;
    const [, after = ""] = text.split(LEADS);
    const named = after.split(/[^\w-]+/).find((word) => run.members.includes(word));
    return named === undefined ? line.node === leader && BECOMES.test(text) : named === leader;
  };
  const lines = run.members.flatMap((node) => {
    const own = run
      .printedBy(node)
      .filter((line) => line.id > from.record && line.id <= to.record && isAnnouncement(line));
    // Of several lines at one time, the first is the news, and the others are its consequences.
    return own.find(({ time }) => time >= (own.at(-1)?.time ?? 0) - SAME_TIME) ?? [];
  });
  return lines.find(({ node }) => node === leader) ?? lines[0];
}

export function quoteLine(line: PointRecord): string {
  return truncateWords(maskSecrets(showLine(line)), QUOTE_MAX);
}

function showLine({ fields }: PointRecord): string {
  return summarizeLine(String(fields["text"]));
}

const stripped = new WeakMap<PointRecord, string>();

function readLine(line: PointRecord): string {
  return stripped.getOrInsertComputed(line, () => stripLogPrefix(String(line.fields["text"])));
}
