import { formatSeconds } from "../../trace/units.ts";
import { MARKED_GROUPS, type DiffModel } from "../diff/diff-model.ts";
import { formatCount, listWords, plural } from "../../trace/words.ts";
import { drawDivergence, MarkLists } from "./diff-marks.ts";
import { DiffWords } from "./diff-words.ts";
import type { Scene } from "./draw-frame.ts";
import { write } from "./elements.ts";
import { RIGHT, spanAt } from "./layout.ts";
import type { Surface } from "./surface.ts";
import type { ViewedPage } from "./viewed-page.ts";

/** The page of two runs: their timelines, with what the other run does not have marked on each. */
export function diffPage(diff: DiffModel): ViewedPage {
  const parting = Float64Array.of(diff.time);
  const marks = diff.marks.map((one) => new MarkLists(one));
  /** Differences in sight without a mark, by run and group. */
  const hidden: (readonly number[])[] = [];
  return {
    runs: diff.runs,
    window: diff.window,
    cursor: diff.time,
    shared: diff.record,
    axes: ["time", "order"],
    stops: (kind) => [parting, ...marks.map((list) => (kind === "states" ? list.events : list.all))],
    searched: (run) => new DiffWords(diff, run),
    drawOver(surface, scene, run) {
      drawEnd(surface, scene, run);
      hidden[run] = marks[run]?.draw(surface, scene) ?? [];
      drawDivergence(surface, scene, diff.time);
    },
    told(at) {
      const here = diff.rows.filter(({ record }) => record.time === at).slice(0, 2);
      return here.map(({ record }) => `${record.who} ${record.text}`);
    },
    join(view) {
      for (const id of ["mark", "group"]) document.getElementById(id)?.addEventListener("change", showChosenRows);
      showChosenRows();
      return {
        acts: {
          first: () => {
            view.window.ease(diff.window.from, diff.window.to);
            view.goTo(diff.time);
          },
        },
        drawn: () => write("unmarked", unmarkedWords(hidden)),
      };
    },
  };
}

/** Hatches the time after the end of the shorter run. */
function drawEnd(surface: Surface, { model, view, layout }: Scene, run: number): void {
  const { endTime } = model;
  const place = view.to > endTime ? spanAt(view, endTime, view.to) : undefined;
  if (place === undefined) return;
  surface.hatch(place.left, 16, view.width - RIGHT - place.left, layout.height - 40, "paused");
  const words = `${run === 0 ? "A" : "B"} ended at ${formatSeconds(endTime)}`;
  surface.label(place.left + 8, 44, words, { weight: 650, limit: view.width });
}

/** Shows the rows of the list of differences that the reader asks for. */
function showChosenRows(): void {
  const [mark, group] = ["mark", "group"].map((id) => {
    const choice = document.getElementById(id);
    return choice instanceof HTMLSelectElement ? choice.value : "";
  });
  let shown = 0;
  for (const row of document.querySelectorAll<HTMLElement>("#rows tbody tr")) {
    const { mark: ofRow, group: its } = row.dataset;
    row.hidden = (mark !== "" && ofRow !== mark) || (group !== "" && its !== group);
    if (!row.hidden) shown++;
  }
  write("shown", plural(shown, "row"));
}

/** Describes differences without marks, which would hide the picture. */
function unmarkedWords(hidden: readonly (readonly number[])[]): string {
  const parts = MARKED_GROUPS.flatMap((group, place) => {
    const count = hidden.reduce((sum, counts) => sum + (counts[place] ?? 0), 0);
    return count === 0 ? [] : [`${formatCount(count)} of ${group}`];
  });
  return parts.length === 0
    ? ""
    : `Not marked in this window, being too many: ${listWords(parts)}. Zoom in to see each.`;
}
