import { formatSeconds } from "../../text/units.ts";
import { MARKED_GROUPS, type DiffMarks } from "../diff/diff-model.ts";
import { firstAfter } from "../model/state-at.ts";
import { AXIS_HEIGHT } from "./layout.ts";
import type { Scene } from "./scene.ts";
import type { Surface } from "./surface.ts";
import { isInPlot, spanAt, timeAt, xAt } from "./view.ts";

const SIZE = 8;
/** Of what is common (messages, points), windows with more differences than this have no marks. */
const CROWD = 150;

/** Draws a dashed line at the first difference, and hatches the time after the end of the shorter run. */
export function drawDivergence(surface: Surface, { model, layout, view }: Scene, time: number): void {
  const after = view.to > model.endTime ? spanAt(view, { from: model.endTime, to: view.to }) : undefined;
  if (after !== undefined) {
    surface.fill({ ...after, top: AXIS_HEIGHT, height: layout.height }, { hatch: "paused", radius: 0 });
    const words = `ended at ${formatSeconds(model.endTime)}`;
    surface.label(after.left + 8, AXIS_HEIGHT + 14, words, { weight: 600, plate: "bg", limit: view.right });
  }
  const x = xAt(view, time);
  if (isInPlot(view, x))
    surface.lineBehindText(
      [
        [x, AXIS_HEIGHT],
        [x, layout.height],
      ],
      "ink",
      { width: 1.5, dash: [6, 4] },
    );
}

/** Moments of marks of one lane, kind and group. */
interface MarkList {
  readonly lane: number;
  readonly mark: number;
  readonly group: number;
  readonly at: Float64Array;
}

/** Marks of one run in lists that a frame can hop through: a run has hundreds of thousands, and a lane has room for a hundred. */
export class DiffMarkLists {
  readonly #lists: readonly MarkList[];
  /** Moments of all marks, and of those of states, calls and faults. */
  readonly all: Float64Array;
  readonly events: Float64Array;

  constructor(marks: DiffMarks) {
    const lists = new Map<string, MarkList & { readonly times: number[] }>();
    for (let place = 0; place < marks.at.length; place++) {
      const [lane, mark, group] = [marks.lane, marks.mark, marks.group].map((column) => column[place] as number) as [
        number,
        number,
        number,
      ];
      const key = `${String(lane)} ${String(mark)} ${String(group)}`;
      let list = lists.get(key);
      if (list === undefined) lists.set(key, (list = { lane, mark, group, at: new Float64Array(), times: [] }));
      list.times.push(marks.at[place] as number);
    }
    this.#lists = [...lists.values()].map(({ times, ...list }) => ({ ...list, at: Float64Array.from(times) }));
    this.all = Float64Array.from(marks.at);
    this.events = mergedTimes(this.#lists.filter(({ group }) => group === 0));
  }

  counts(from: number, to: number): number[] {
    const counts = MARKED_GROUPS.map(() => 0);
    for (const { at, group } of this.#lists)
      counts[group] = (counts[group] as number) + firstAfter(at, to) - firstAfter(at, from - 1);
    return counts;
  }

  /** The number of differences in a range that have no marks because they are too many, by group. */
  countUnmarked(from: number, to: number): number[] {
    return this.counts(from, to).map((count, group) => (group > 0 && count > CROWD ? count : 0));
  }

  /** Draws the marks at the top of their lanes. One stands for all of its kind that lie closer than it is wide. */
  draw(surface: Surface, { layout, view }: Scene): void {
    const hidden = this.countUnmarked(view.from, view.to);
    for (const { lane, mark, group, at } of this.#lists) {
      const top = lane < 0 ? layout.faultsTop : layout.lanes[lane]?.headTop;
      if (top === undefined || (hidden[group] as number) > 0) continue;
      for (let place = firstAfter(at, view.from - 1); place < at.length && (at[place] as number) <= view.to;) {
        const x = xAt(view, at[place] as number);
        if (isInPlot(view, x)) drawMark(surface, x, top, mark);
        place = Math.max(place + 1, firstAfter(at, timeAt(view, x + SIZE)));
      }
    }
  }
}

function mergedTimes(lists: readonly MarkList[]): Float64Array {
  const times = new Float64Array(lists.reduce((sum, { at }) => sum + at.length, 0));
  let place = 0;
  for (const { at } of lists) {
    times.set(at, place);
    place += at.length;
  }
  return times.sort();
}

function drawMark(surface: Surface, x: number, y: number, mark: number): void {
  const { context, theme } = surface;
  const ink = "ink";
  const half = SIZE / 2;
  context.beginPath();
  if (mark === 0) {
    context.moveTo(x - half, y + half);
    context.lineTo(x, y - half);
    context.lineTo(x + half, y + half);
    context.closePath();
  } else if (mark === 1) context.rect(x - half + 0.5, y - half + 0.5, SIZE - 1, SIZE - 1);
  else context.arc(x, y, half - 1.5, 0, 7);
  context.fillStyle = theme.ink(mark === 2 ? "bg" : ink);
  context.fill();
  surface.stroke(mark === 2 ? ink : "bg", { width: mark === 2 ? 1 : 1.25 });
}
