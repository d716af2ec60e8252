import type { Column } from "../packed/columns.ts";
import type { Band, NodeLane, ReportModel, StepLine } from "./model.ts";
import type { Interval } from "../../trace/annotations.ts";

/** Every value of a state of a node, in order of time. */
export function bandsOf(lane: NodeLane | undefined, key = lane?.mainKey): readonly Band[] {
  return lane?.states.find((track) => track.key === key)?.bands ?? [];
}

export function bandAt(lane: NodeLane, key: string, at: number): Band | undefined {
  const bands = bandsOf(lane, key);
  const band = bands[firstBandAfter(bands, at)];
  return band !== undefined && band.from <= at ? band : undefined;
}

/** Place of the first band that ends after a moment. */
export function firstBandAfter(bands: readonly Band[], at: number): number {
  let low = 0;
  let high = bands.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((bands[middle] as Band).to <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function stepAt(line: StepLine, at: number, before: number): number {
  const place = firstAfter(line.at, at);
  return place === 0 ? before : (line.value[place - 1] as number);
}

/** Number of values in a rising column that are at most `at`. */
export function firstAfter(column: Column, at: number): number {
  let low = 0;
  let high = column.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((column[middle] as number) <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The index of a sentence of the summary among those that have no record of their own; −1 if it has one. */
export function findSentence(
  { sentences = [] }: Pick<ReportModel, "sentences">,
  { record, text }: { readonly record: number; readonly text: string },
): number {
  return sentences.findIndex((one) => one.record === record && one.text === text);
}

/** True if a state of a node changed, its clock was wrong, or its process was down or paused. */
export function hasChanged({ states, process, clock }: NodeLane): boolean {
  return process.length + clock.at.length > 0 || states.some(({ bands }) => bands.length > 1);
}

/** Joins the intervals that overlap or are at most `gap` apart. Each keeps the other fields of its first part. */
export function joinIntervals<Part extends Interval>(parts: readonly Part[], gap = 0): Part[] {
  const joined: Part[] = [];
  for (const part of parts.toSorted((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (last === undefined || part.from > last.to + gap) joined.push(part);
    else joined[joined.length - 1] = { ...last, to: Math.max(last.to, part.to) };
  }
  return joined;
}
