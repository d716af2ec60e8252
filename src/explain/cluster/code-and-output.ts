// The lines of code behind the steps, and the lines that the nodes printed around them.
import type { CodeLine, Moment, Period } from "../../trace/cluster-explanation.ts";
import { getOrAdd } from "../../trace/maps.ts";
import type { MessageOrigin, Origins, SourceLine } from "../../trace/origins.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { PointRecord } from "../../trace/record.ts";
import { maskSecrets, maskSource } from "../../trace/secrets/masks.ts";
import type { PrintedLine } from "../../trace/verdict.ts";
import { shorten } from "../../trace/words.ts";
import { isSameLine } from "../code-locations.ts";
import type { CodeReference } from "./account.ts";
import type { ClusterRun } from "./cluster-run.ts";

const CODE_MAX = 160;
const HELPER_FRAMES_MAX = 3;
const PRINTED_MAX = 5;
const PRINTED_LENGTH_MAX = 160;
/** A line that is printed more often than this, apart from its numbers, is routine. */
const ROUTINE_COUNT = 6;

/** Time in which a program prints its settings, µs. */
const START_UP = 100_000;

/** Words by which programs report a change of leader, a recovery or a loss. */
const NOTABLE =
  /\b(?:leads?\b|leader|primary|master|elect|promot|took over|takes over|step(?:s|ped)? down|lease|recover|restor|replay|restart|truncat|roll(?:ed|s|ing)? ?back|discard|lost|abort|commit|timeline|snapshot|expire)/i;
/** The date and the level before the text of a line. */
const PREFIX = /^\S{0,8}\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(?:Z| UTC)? *(?:\[\d+\] *)?(?:[A-Z] \| |[A-Z]{3,7}:? +)?/;

/** For each reference, the innermost line that it does not share with the others. */
export function findCodeLines(references: readonly CodeReference[], origins: Origins | undefined): CodeLine[] {
  if (origins === undefined) return [];
  const { messages = [], points, errors = [], sources } = origins;
  const stacks = references.map(
    ({ record }) =>
      (
        messages.find(({ records }) => records.includes(record)) ??
        [...points, ...errors].find((one) => one.record === record)
      )?.stack ?? [],
  );
  const lines: CodeLine[] = [];
  for (const [i, { role, mayBeHelper = false }] of references.entries()) {
    const stack = stacks[i] ?? [];
    const others = stacks.filter((other, j) => j !== i && !isSameStack(other, stack));
    const isShared = (frame: SourceLine, depth: number): boolean =>
      others.some((other) => other.some((one) => isSameLine(one, frame))) ||
      ((mayBeHelper || others.length === 0) && depth < measureHelper(stack, messages));
    const place = stack.find((frame, depth) => !isShared(frame, depth)) ?? stack[0];
    if (place === undefined || !Object.hasOwn(sources, place.file)) continue;
    const same = lines.findIndex((line) => isSameLine(line, place));
    const text = (sources[place.file] as string).split("\n")[place.line - 1] ?? "";
    const line = { ...place, role, code: shorten(maskSource(text.trim()), CODE_MAX) };
    if (same < 0) lines.push(line);
    else if (lines[same]?.role !== role) lines[same] = { ...line, role: `${lines[same]?.role ?? ""}; ${role}` };
  }
  return lines;
}

/** The number of inner frames that belong to a helper, which other lines call too. */
function measureHelper(stack: readonly SourceLine[], messages: readonly MessageOrigin[]): number {
  const forks = messages.map((other) => stack.findIndex((frame, i) => !isSameLine(frame, other.stack[i])));
  const depths = forks.filter((depth) => depth > 0 && depth <= HELPER_FRAMES_MAX);
  const ofFile = stack.findIndex(({ file }) => file !== stack[0]?.file);
  return depths.length > 0 ? Math.min(...depths) : ofFile;
}

function isSameStack(one: readonly SourceLine[], other: readonly SourceLine[]): boolean {
  return one.length === other.length && one.every((frame, i) => isSameLine(frame, other[i]));
}

/** The few lines of some nodes within a period that say most: rare ones about leaders and recovery, and those at the steps. */
export function choosePrintedLines(
  run: ClusterRun,
  nodes: readonly string[],
  { period, steps }: { readonly period: Period; readonly steps: readonly Moment[] },
): PrintedLine[] {
  const rated = nodes.flatMap((node) => {
    const starts = run.statesOf(node).filter((state) => isProcessRecord(state) && isStart(state));
    const isAtStart = ({ time }: PointRecord): boolean =>
      starts.some((start) => time >= start.time && time < start.time + START_UP);
    const byShape = new Map<string, PointRecord[]>();
    for (const line of run.printedBy(node))
      getOrAdd(byShape, readLine(line).replace(/\w*\d\w*/g, "#"), () => []).push(line);
    return [...byShape.values()].flatMap((same) => {
      const inside = same.filter(({ time }) => time >= period.from.time && time <= period.to.time);
      const distanceOf = ({ time }: PointRecord): number =>
        Math.min(...steps.map((step) => Math.abs(step.time - time)));
      const [line] = inside.sort((a, b) => distanceOf(a) - distanceOf(b));
      if (line === undefined || !/\p{L}{2}/u.test(readLine(line))) return [];
      // A program that was started again prints its settings again.
      const isRepeated = same.some((one) => one.time < period.from.time && readLine(one) === readLine(line));
      const isNotable = NOTABLE.test(readLine(line));
      const score =
        2 * Number(isNotable) + Number(same.length <= ROUTINE_COUNT) - 3 * Number(isRepeated && isAtStart(line));
      const isAtStep = distanceOf(line) === 0;
      return score > 0 || (isAtStep && score === 0) ? [{ line, score, distance: distanceOf(line) }] : [];
    });
  });
  return rated
    .sort((a, b) => b.score - a.score || a.distance - b.distance)
    .slice(0, PRINTED_MAX)
    .sort((a, b) => a.line.id - b.line.id)
    .map(({ line }) => ({
      node: line.node,
      time: line.time,
      text: shorten(maskSecrets(readLine(line)), PRINTED_LENGTH_MAX),
    }));
}

function readLine({ fields }: PointRecord): string {
  return String(fields["text"])
    .slice(0, 10 * PRINTED_LENGTH_MAX)
    .replace(PREFIX, "")
    .trim();
}
