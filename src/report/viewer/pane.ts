import type { ReportModel } from "../model/model.ts";
import { plural } from "../../trace/words.ts";
import type { Lit } from "./draw-frame.ts";
import { write } from "./elements.ts";
import type { Hit } from "./hover.ts";
import { listenToPointer } from "./pointer.ts";
import { Selection } from "./cone.ts";
import type { TimeWindow } from "./time-window.ts";
import { Timeline, type TimelineOptions, type ViewState } from "./timeline.ts";

/** One run on the page: its timeline, and what a reader chose or points at in it. */
export class Pane {
  readonly model: ReportModel;
  /** End of its elements' ids: `""` for the only run, else `-a` and `-b`. */
  readonly suffix: string;
  readonly timeline: Timeline;
  readonly selection: Selection;

  constructor(model: ReportModel, suffix: string, options: TimelineOptions) {
    this.model = model;
    this.suffix = suffix;
    this.timeline = new Timeline(model, `canvas${suffix}`, options);
    this.selection = new Selection(model);
  }

  /** @param hands.choose  A click: on a record, or −1 beside all of them, at a moment. */
  listen(
    window: TimeWindow,
    hands: { readonly ask: () => void; readonly choose: (record: number, at: number) => void },
  ): void {
    listenToPointer(document.getElementById(`stage${this.suffix}`), this.timeline, {
      window,
      hover: (hit) => {
        const record = hit?.record ?? -1;
        write(`says${this.suffix}`, hit === undefined ? "" : this.#wordsOf(hit, window.to));
        if (this.selection.hover(record)) hands.ask();
      },
      choose: (hit, at) => {
        const record = hit?.record ?? -1;
        hands.choose(record, hit === undefined || record < 0 ? at : Math.max(hit.time, at));
      },
    });
  }

  #wordsOf({ words, record }: Hit, to: number): string {
    const cone = this.selection.coneOf(record, to);
    if (cone === undefined || cone.records.size < 2) return words;
    return `${words}  ·  ${plural(cone.causes, "record")} led to it, ${plural(cone.effects, "record")} in sight came of it`;
  }

  /** @param found  Results of the search, lit while no record is chosen or under the pointer. */
  draw(view: Omit<ViewState, "lit">, found: Lit | undefined): void {
    this.timeline.draw({ ...view, lit: this.selection.lit(view.to) ?? found });
    write(`drawn${this.suffix}`, this.timeline.hidden);
  }
}
