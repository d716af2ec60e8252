import type { ReportModel } from "../model/model.ts";
import type { LaneBox, Layout } from "./layout.ts";
import type { MessageIndex, MessageSet } from "./message-index.ts";
import type { RunEvent } from "./run-events.ts";
import type { SearchResult } from "./search.ts";
import type { View } from "./view.ts";
import type { Interval } from "../../trace/annotations.ts";

/** Everything that one frame of the lanes shows. */
export interface Scene {
  readonly model: ReportModel;
  readonly layout: Layout;
  readonly index: MessageIndex;
  readonly view: View;
  /** The size of the canvas, and how far the lanes are scrolled; px. */
  readonly width: number;
  readonly height: number;
  readonly scrollTop: number;
  /** The boxes of the layout that are at least partly visible. */
  readonly boxes: readonly LaneBox[];
  readonly cursor: number;
  readonly measured: Interval | undefined;
  readonly messageSet: MessageSet;
  /** The selected record; −1 for none. */
  readonly selected: number;
  /** The selected change of a variable. */
  readonly change: Pick<RunEvent, "path" | "lane" | "time"> | undefined;
  /** The causes and effects of the selected record, or of the one under the pointer. */
  readonly related: Highlight | undefined;
  /** The matches of the filter. */
  readonly found: Pick<SearchResult, "messages" | "records"> | undefined;
  /** The label of a message's arrow from the field that the filter names; `""` for none. */
  readonly labelOf: (record: number) => string;
}

/** Records that belong together, and the rows of the messages among them in order of sending. */
export interface Highlight {
  readonly records: ReadonlySet<number>;
  readonly rows: readonly number[];
}
