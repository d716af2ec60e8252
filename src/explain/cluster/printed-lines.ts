// Chooses among the printed lines of a cluster: those that are unusual for their node, and the one that announces a new leader.
import type { Period } from "../../trace/cluster-explanation.ts";
import { truncateWords } from "../../trace/decoder.ts";
import { findRootError, stripLogPrefix } from "../../trace/log-lines.ts";
import { groupBy } from "../../trace/maps.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { PointRecord, StateRecord } from "../../trace/record.ts";
import { maskSecrets } from "../../trace/secrets/masks.ts";
import type { PrintedLine } from "../../trace/verdict.ts";
import { shorten } from "../../trace/words.ts";
import type { ClusterRun } from "./cluster-run.ts";

const PRINTED_MAX = 5;
const PRINTED_LENGTH_MAX = 160;
const QUOTE_MAX = 60;
/** Lines of one shape that are shown, if several nodes print it. */
const ALIKE_MAX = 2;
/** A line that a node prints more often than this, apart from its numbers, is routine. */
const ROUTINE_COUNT = 6;
/** The last lines of a process that are searched for the root of its error. A stack of Java has dozens. */
const LAST_LINES = 80;
/** Lines of an error lie this close to the end of their process, µs. */
const DYING = 1_000_000;

const LEADS = /\b(?:leads|leading|leader|primary|master|promot\w+|took over|takes over)\b/i;
const DOES_NOT_LEAD = /\b(?:no|not|lost|without|failed|step\w* down|resign\w*|follow\w*|waiting)\b/i;
const ROLE_OR_TERM = /\b(?:follow(?:er|ing)|candidate|elect\w*|step(?:s|ped)? down|(?:term|epoch|view)\W{1,3}\w*\d)/i;
const DAMAGE =
  /\b(?:recover|restor|replay|truncat|roll(?:ed|s|ing)? ?back|discard|lost|corrupt|missing|abort|expire|quorum)/i;
/** A thread that dies so leaves its process running, and the line is all that shows it. */
const BROKEN_ASSERTION = /\bAssertionError\b|\bassert(?:ion)?\b.*\bfailed\b/i;
const COMPLAINT = /\b(?:error|fatal|panic|warn(?:ing)?)\b|Exception\b/i;
/** A frame of a stack, or a setting that a server lists at its start. */
const NOISE =
  /^(?:at \S+|\.\.\. \d+ more|File ".*", line \d+|(?:\d+: )?\S+\.\w+:\d+\S*$)|^[\w .:-]+=\S*$|^\w+: \S+$|\bset to\b/;

interface RatedLine {
  readonly line: PointRecord;
  readonly shape: string;
  /** 4 for a broken assertion, 3 for a role or a term, 2 for a loss or a recovery, 1 for another error, and 0 for the rest. */
  readonly topic: number;
  readonly score: number;
}

/** The few lines within a period that are most unusual for their nodes. A broken assertion comes first, and then a change of role or term. */
export function choosePrintedLines(run: ClusterRun, nodes: readonly string[], period: Period): PrintedLine[] {
  const rated = nodes.flatMap((node) => rateLines(run.printedBy(node), period));
  const shown = new Map<string, number>();
  // A rare line may be a part of a longer message, so it is shown only where no line has a topic.
  const hasTopic = rated.some(({ topic }) => topic > 0);
  return rated
    .filter(({ topic }) => topic > 0 || !hasTopic)
    .sort((a, b) => b.score - a.score || a.line.id - b.line.id)
    .filter(({ shape }) => (shown.set(shape, (shown.get(shape) ?? 0) + 1).get(shape) ?? 0) <= ALIKE_MAX)
    .slice(0, PRINTED_MAX)
    .sort((a, b) => a.line.id - b.line.id)
    .map(({ line }) => ({
      node: line.node,
      time: line.time,
      text: shorten(maskSecrets(readLine(line)), PRINTED_LENGTH_MAX),
    }));
}

/** One line of each shape that a node printed in a period, unless that shape is usual for it. */
function rateLines(lines: readonly PointRecord[], { from, to }: Period): RatedLine[] {
  const byShape = groupBy(lines, (line) => readLine(line).replace(/\w*\d\w*/g, "#"));
  return [...byShape].flatMap(([shape, same]) => {
    const earlier = same.filter(({ time }) => time < from.time);
    const line = same.findLast(({ time }) => time >= from.time && time <= to.time);
    if (line === undefined || !/\p{L}{2}/u.test(shape) || NOISE.test(readLine(line))) return [];
    const text = readLine(line);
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
    return (named ?? line.node) === leader;
  };
  const lines = run.members.flatMap(
    (node) =>
      run.printedBy(node).findLast((line) => line.id > from.record && line.id <= to.record && isAnnouncement(line)) ??
      [],
  );
  return lines.find(({ node }) => node === leader) ?? lines[0];
}

/** The root of the error with which a process ended. */
export function findLastWords(run: ClusterRun, end: StateRecord): string | undefined {
  const start = run
    .statesOf(end.node)
    .findLast((state) => isProcessRecord(state) && isStart(state) && state.id < end.id);
  const lines = run.printedBy(end.node).filter(({ id }) => id > (start?.id ?? -1) && id < end.id);
  const since = (lines.at(-1)?.time ?? 0) - DYING;
  const texts = lines.slice(-LAST_LINES).flatMap(({ time, fields }) => (time < since ? [] : String(fields["text"])));
  const root = findRootError(texts.filter((text) => !/^\s*at /.test(text)));
  return root === undefined ? undefined : maskSecrets(root);
}

export function quoteLine(line: PointRecord): string {
  return truncateWords(maskSecrets(readLine(line)), QUOTE_MAX);
}

const stripped = new WeakMap<PointRecord, string>();

function readLine(line: PointRecord): string {
  const text = stripped.get(line) ?? stripLogPrefix(String(line.fields["text"]));
  stripped.set(line, text);
  return text;
}
