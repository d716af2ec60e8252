// Everything that a reader can choose on the page of a run, as one object. `link.ts` writes it into the address, and reads it back.
import type { Interval } from "../../trace/annotations.ts";
import type { EventGroup, EventLink } from "./run-events.ts";

/** The unit of the horizontal axis: equal times, or equal distances between events or stamps of hybrid clocks. */
export const AXES = ["time", "order", "hlc"] as const;
export type AxisName = (typeof AXES)[number];

export const TABS = ["events", "requests", "variables"] as const;
export const PANES = ["details", "cluster", "events"] as const;

export interface ViewState {
  readonly page: "summary" | "timeline";
  readonly cursor: number;
  /** The visible part of the run. */
  readonly range: Interval;
  /** An event of the active run. */
  readonly selection: EventLink | undefined;
  /** The filter of the events. */
  readonly query: string;
  readonly axis: AxisName;
  /** Of two runs, the one that the list, the map and the inspector show: 0 or 1. */
  readonly activeRun: number;
  readonly showsHeartbeats: boolean;
  /** The groups that the list leaves out, without and with a filter. */
  readonly hiddenGroups: readonly EventGroup[];
  readonly hiddenMatches: readonly EventGroup[];
  readonly tab: (typeof TABS)[number];
  /** The pane under the lanes of a phone. */
  readonly pane: (typeof PANES)[number];
  /** The selected request, and the selected one of its steps; −1 for none. */
  readonly request: number;
  readonly span: number;
  readonly requestQuery: string;
  /** The bit of a group of requests; 0 for all. */
  readonly requestGroup: number;
  readonly variableQuery: string;
  /** If true, the tab lists only the variables that differ at the cursor. */
  readonly showsOnlyDifferences: boolean;
  /** The path of the chosen variable; `""` for none. */
  readonly variable: string;
  /** The paths of the variables that have lanes. */
  readonly variableLanes: readonly string[];
  /** The ends of the measured span. Without the second one, it follows the cursor. */
  readonly ruler: readonly [anchor: number, end?: number] | undefined;
  /** If false, only the key nodes and the pinned ones have lanes of their own. */
  readonly showsAllNodes: boolean;
  readonly pinnedNodes: readonly string[];
  /** The nodes whose tracks are shown; `undefined` until the lanes have chosen them for their height. */
  readonly openNodes: readonly string[] | undefined;
  /** The filters of the differences in the summary of two runs; `""` until the reader chooses one. */
  readonly differenceMark: string;
  readonly differenceGroup: string;
}

/** What a view has unless the run or the address says otherwise. */
export const PLAIN_VIEW: ViewState = {
  page: "summary",
  cursor: 0,
  range: { from: 0, to: 1 },
  selection: undefined,
  query: "",
  axis: "time",
  activeRun: 0,
  showsHeartbeats: false,
  hiddenGroups: ["point"],
  hiddenMatches: [],
  tab: "events",
  pane: "details",
  request: -1,
  span: -1,
  requestQuery: "",
  requestGroup: 0,
  variableQuery: "",
  showsOnlyDifferences: false,
  variable: "",
  variableLanes: [],
  ruler: undefined,
  showsAllNodes: true,
  pinnedNodes: [],
  openNodes: undefined,
  differenceMark: "",
  differenceGroup: "",
};

/** The list without an item that it has, or with one that it lacks. */
export function toggleItem<Item>(items: readonly Item[], item: Item): Item[] {
  return items.includes(item) ? items.filter((other) => other !== item) : [...items, item];
}
