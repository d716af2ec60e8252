// The axis of a cluster's picture. An operation takes milliseconds and a failover many seconds, so no linear axis shows both.
// This one keeps the order of all events, gives each operation room for its label, and shares the rest by the logarithm of the gaps.
import {
  byMoment,
  listMoments,
  type AccountStep,
  type Mark,
  type Moment,
  type Period,
} from "../../results/cluster-explanation.ts";
import type { LaneFigure } from "../../results/run-account.ts";

export interface ScaleOptions {
  /** The axis runs from 0 to this. */
  readonly width: number;
  /** Room before the first and after the last event, in which lanes show their states. */
  readonly margin: number;
  /** Least distance between two different times. */
  readonly gap: number;
  /** The width that a stopped process needs for its label. */
  readonly stop: number;
  /** The width that a mark needs. */
  readonly measure: (mark: Mark) => number;
}

/** With more changes of role than this, they get no room of their own. */
const CHANGES_MAX = 12;
const STOPS_MAX = 5;
/** The part of the axis that labels may claim. */
const CLAIMED_MAX = 0.86;

export class MomentScale {
  readonly width: number;
  /** The events that have a place of their own, in their order. */
  readonly anchors: readonly Moment[];
  readonly #places: number[];

  constructor(figure: LaneFigure, { width, margin, gap, stop, measure }: ScaleOptions) {
    const anchors = listAnchors(figure);
    const lengths = anchors.slice(1).map(({ time }, i) => time - (anchors[i] as Moment).time);
    const claims = lengths.map((length) => (length === 0 ? 0 : gap));
    const indexOf = (moment: Moment | undefined): number =>
      anchors.findLastIndex((one) => moment && byMoment(one, moment) <= 0);
    const ofMarks = figure.steps
      .flatMap(({ marks }) => marks)
      .map((mark) => ({
        first: indexOf(listMoments(mark)[0]),
        last: indexOf(listMoments(mark).at(-1)),
        need: measure(mark),
      }));
    const stops = figure.lanes.flatMap(({ bands }) => bands.filter(({ tone }) => tone === "stopped"));
    const ofStops = stops
      .slice(0, STOPS_MAX)
      .map(({ from, to }) => ({ first: indexOf(from), last: indexOf(to), need: stop }));
    const needs = [...ofMarks, ...ofStops]
      .filter(({ first }) => first >= 0)
      .sort((a, b) => a.last - a.first - (b.last - b.first));
    for (const { first, last, need } of needs) {
      const lack = need - sum(claims.slice(first, last));
      // Events of one time stay in one place, unless the whole mark is at that time.
      const gaps = Array.from({ length: Math.max(0, last - first) }, (_, i) => first + i);
      const lasting = gaps.filter((i) => (lengths[i] ?? 0) > 0);
      const widened = lasting.length > 0 ? lasting : gaps;
      if (lack > 0) for (const i of widened) claims[i] = (claims[i] ?? 0) + lack / widened.length;
    }

    const room = width - 2 * margin;
    const weights = lengths.map((length) => Math.log10(1 + length / 10_000));
    const squeeze = Math.min(1, (CLAIMED_MAX * room) / Math.max(1, sum(claims)));
    const rest = room - squeeze * sum(claims);
    const hasLength = sum(weights) > 0;
    this.#places = [hasLength ? margin : margin + rest / 2];
    for (const [i, claim] of claims.entries()) {
      const share = hasLength ? (rest * (weights[i] ?? 0)) / sum(weights) : 0;
      this.#places.push((this.#places[i] as number) + squeeze * claim + share);
    }
    this.width = width;
    this.anchors = anchors;
  }

  /** A moment before the first event is at the left edge, and one after the last at the right edge. */
  place(moment: Moment): number {
    const next = this.anchors.findIndex((anchor) => byMoment(anchor, moment) >= 0);
    if (next < 0) return moment.time === this.anchors.at(-1)?.time ? (this.#places.at(-1) as number) : this.width;
    const after = this.anchors[next] as Moment;
    const before = this.anchors[next - 1];
    if (before === undefined) return byMoment(after, moment) === 0 ? (this.#places[0] as number) : 0;
    const part =
      after.time > before.time
        ? (moment.time - before.time) / (after.time - before.time)
        : (moment.record - before.record) / (after.record - before.record);
    const left = this.#places[next - 1] as number;
    return left + part * ((this.#places[next] as number) - left);
  }

  span({ from, to }: Period): { readonly left: number; readonly right: number } {
    return { left: this.place(from), right: this.place(to) };
  }
}

function listAnchors({ steps, lanes }: LaneFigure): Moment[] {
  // The end of a conflict is worth a longer picture only if the conflict is the violation.
  const listOwn = ({ marks, isBad }: AccountStep): Moment[] =>
    marks.flatMap((mark) => (mark.type === "conflict" && !isBad ? [mark.from] : listMoments(mark)));
  const own = [...steps.filter((step) => step.marks.length > 0), ...steps.flatMap(listOwn)].sort(byMoment);
  const isInside = (moment: Moment): boolean =>
    byMoment(moment, own[0] ?? moment) > 0 && byMoment(moment, own.at(-1) ?? moment) < 0;
  const periods = steps.flatMap(({ marks }) =>
    marks.flatMap((mark): readonly Period[] =>
      mark.type === "fault" ? mark.periods.slice(-1) : mark.type === "conflict" ? [mark] : [],
    ),
  );
  const ends = periods.map(({ to }) => to);
  const changes = lanes
    .flatMap(({ bands }) => bands.flatMap(({ from, to, tone }) => (tone === "plain" ? [] : [from, to])))
    .filter(isInside);
  const all = [...own, ...ends.filter(isInside), ...(changes.length > CHANGES_MAX ? [] : changes)].sort(byMoment);
  const distinct = all.filter((moment, i) => i === 0 || byMoment(moment, all[i - 1] as Moment) !== 0);
  return distinct.length > 0 ? distinct : steps.slice(-1);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
