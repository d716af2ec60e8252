import type { Column } from "../packed/columns.ts";
import type { Runs } from "../page/state-table.ts";
import type { Scene } from "./draw-frame.ts";
import type { AxisName } from "./link.ts";
import type { EventOrder } from "./order.ts";
import type { Pane } from "./pane.ts";
import type { SearchedRun } from "./search-panel.ts";
import type { Surface } from "./surface.ts";
import type { TimeWindow } from "./time-window.ts";

export type Acts = Readonly<Record<string, () => void>>;

/** The viewer as its page uses it. */
export interface PageView {
  readonly panes: readonly [Pane, ...Pane[]];
  readonly window: TimeWindow;
  readonly cursor: number;
  /** Chooses a record of a run, or −1 for none. */
  select(record: number, run?: number): void;
  goTo(at: number): void;
  draw(): void;
}

/** The parts of a page that differ between one run and two. */
export interface ViewedPage {
  readonly runs: Runs;
  readonly window: { readonly from: number; readonly to: number };
  readonly cursor: number;
  /** Records below this number are the same in every run. */
  readonly shared: number;
  /** The axes that `X` goes through, in its order. */
  readonly axes: readonly AxisName[];
  /** Rising moments at which the arrow keys stop: changes of states, or with Shift every event. */
  stops(kind: "states" | "events", order: () => EventOrder): readonly Column[];
  /** Words that a search of this run knows beside those of every page. */
  searched?(run: 0 | 1): Pick<SearchedRun, "own" | "head">;
  /** Draws above everything else on the timeline of a run. */
  drawOver?(surface: Surface, scene: Scene, run: number): void;
  /** Events at a moment, for those who listen to the page. */
  told?(at: number): readonly string[];
  /** Connects the rest of the page. @returns its own actions by name, and what follows every frame. */
  join(view: PageView): { readonly acts: Acts; readonly drawn: () => void };
}
