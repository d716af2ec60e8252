import type { EventDetails } from "../model/event-details.ts";
import { NODES_MAX } from "../model/lane-bands.ts";
import type { Band, ReportModel } from "../model/model.ts";
import { bandsOf, firstAfter } from "../model/state-at.ts";
import { readData } from "../packed/read-block.ts";
import { Selection, type Cone } from "./cone.ts";
import type { DiffMarkLists } from "./diff-marks.ts";
import type { DiffWords } from "./diff-words.ts";
import { FoundEvents, listGroupTimes, MergedEvents, type EventList } from "./event-list.ts";
import { LanePlanner, type Folding, type LaneBox, type Layout } from "./layout.ts";
import { isLogText } from "./log-lines.ts";
import { MessageIndex, type MessageSet } from "./message-index.ts";
import { RunDetails } from "./run-details.ts";
import { EVENT_GROUPS, RunEvents, type EventGroup, type RunEvent } from "./run-events.ts";
import { searchRun, type SearchResult } from "./search.ts";
import type { Timeline } from "./timeline.ts";
import { unpacked } from "./unpack.ts";
import { isNarrow } from "./view.ts";
import type { Reaction } from "../model/told-model.ts";

/** Of each kind of event, a filter lists at most this many matches. */
const LISTED_MAX = 20_000;
/** Effects later than this after their cause are not followed, µs. */
const EFFECTS_US = 5_000_000;

export interface Comparison {
  readonly marks: DiffMarkLists;
  readonly words: DiffWords;
}

/** One run on the page: its indexes, its folding, its selection and the matches of the filter in it. */
export class RunView {
  readonly model: ReportModel;
  /** End of the ids of its elements: `""` for the only run, else `-a` and `-b`. */
  readonly suffix: string;
  readonly comparison: Comparison | undefined;
  readonly index: MessageIndex;
  readonly events: RunEvents;
  readonly selection: Selection;
  /** `undefined` until it is unpacked, and on a bare page. */
  details: RunDetails | undefined;
  timeline: Timeline | undefined;
  event: RunEvent | undefined;
  /** The chain of the selected reaction. It stays while the reader selects its steps. */
  reaction: Reaction | undefined;
  result: SearchResult | undefined;
  /** The paths of the variables that have lanes. */
  variableLanes: readonly string[];
  #planner: LanePlanner | undefined;
  /** Nodes that the next layout unfolds. */
  #wanted: readonly number[] = [];
  #folding: Folding | undefined;
  #layout: { readonly room: number; readonly layout: Layout } | undefined;
  #list: { readonly inputs: readonly unknown[]; readonly list: EventList } | undefined;
  #groupTimes: Map<EventGroup, number[]> | undefined;

  constructor(model: ReportModel, suffix: string, comparison?: Comparison) {
    this.model = model;
    this.suffix = suffix;
    this.comparison = comparison;
    this.index = new MessageIndex(model);
    this.events = new RunEvents(model);
    this.selection = new Selection(model);
    this.variableLanes = comparison === undefined ? (model.variables?.lanes ?? []) : [];
  }

  get planner(): LanePlanner {
    return (this.#planner ??= new LanePlanner(this.model, this.variableLanes));
  }

  /** Adds or removes the lane of a variable. A new lane unfolds the nodes that have it. */
  toggleVariable(path: string): void {
    const { nodes, variables } = this.model;
    const isNew = !this.variableLanes.includes(path);
    this.variableLanes = isNew ? [...this.variableLanes, path] : this.variableLanes.filter((other) => other !== path);
    this.#planner = undefined;
    const having = new Set(isNew ? variables?.log.paths[path]?.map(({ node }) => node) : []);
    const opened = [...nodes.keys()].filter((node) => having.has(nodes[node]?.id ?? ""));
    this.#fold({ open: new Set([...(this.#folding?.open ?? []), ...opened]) });
  }

  /** False on a bare page. */
  get hasDetails(): boolean {
    return document.getElementById(`bodies${this.suffix}`) !== null;
  }

  async loadDetails(): Promise<void> {
    if (this.hasDetails)
      this.details = new RunDetails(readData(await unpacked(`bodies${this.suffix}`)) as EventDetails);
  }

  get showsAllNodes(): boolean {
    return this.#folding === undefined ? this.model.nodes.length <= NODES_MAX : this.#folding.pinned === undefined;
  }

  /** The first call chooses the lanes that are unfolded: those with activity in a range, or none on a phone and for two runs. */
  layOut(
    range: { readonly from: number; readonly to: number },
    { width, height }: { readonly width: number; readonly height: number },
  ): Layout {
    if (this.#folding === undefined) {
      const pinned = this.showsAllNodes ? undefined : new Set(this.planner.keyNodes);
      this.#folding = {
        pinned,
        open:
          isNarrow(width) || this.comparison !== undefined
            ? new Set()
            : this.planner.chooseOpen({ pinned, open: new Set(this.#wanted) }, range, height),
      };
    }
    if (this.#wanted.length > 0 && !isNarrow(width))
      this.#fold({ open: new Set([...this.#folding.open, ...this.#wanted]) });
    this.#wanted = [];
    if (this.#layout?.room !== height)
      this.#layout = { room: height, layout: this.planner.layOut(this.#folding, height) };
    return this.#layout.layout;
  }

  toggle({ kind, members }: LaneBox): void {
    const open = new Set(this.#folding?.open);
    const [node = -1] = members;
    if (kind === "group") this.#fold({ pinned: new Set([...(this.#folding?.pinned ?? []), ...members]) });
    else this.#fold({ open: open.delete(node) ? open : open.add(node) });
  }

  showNodes(isAll: boolean): void {
    this.#fold({ pinned: isAll ? undefined : new Set(this.planner.keyNodes) });
  }

  #fold(change: Partial<Folding>): void {
    this.#folding = { open: new Set(), pinned: undefined, ...this.#folding, ...change };
    this.#layout = undefined;
  }

  select(event: RunEvent | undefined): void {
    this.event = event;
    const isSelected = ({ record }: { readonly record: number }): boolean => record === event?.record;
    if (this.reaction?.steps.some(isSelected) !== true) this.reaction = this.model.reactions.find(isSelected);
    this.selection.choose(event?.record ?? -1);
    const pinned = this.#folding?.pinned;
    // A selected node leaves its folded group.
    if (
      event !== undefined &&
      event.lane >= 0 &&
      event.lane < this.model.nodes.length &&
      pinned?.has(event.lane) === false
    )
      this.#fold({ pinned: new Set([...pinned, event.lane]) });
  }

  /** Shows the tracks of a selected state or program event, and for a lock those of its former holder too. */
  unfoldSelected(): void {
    const { event, model } = this;
    if (this.comparison !== undefined || (event?.kind !== "state" && event?.kind !== "point")) return;
    const isGrant = ({ record, tone }: Band): boolean => record === event.record && tone === "access";
    const granted = model.nodes[event.lane]?.states.find(({ bands }) => bands.some(isGrant));
    const heldAt = model.nodes.map(
      (lane) =>
        bandsOf(lane, granted?.key ?? "").findLast(({ from, tone }) => from < event.time && tone === "access")?.from ??
        -1,
    );
    const latest = Math.max(...heldAt);
    this.#wanted = latest < 0 ? [event.lane] : [event.lane, heldAt.indexOf(latest)];
  }

  /** The causes and effects of the selected event. */
  get cone(): Cone | undefined {
    return this.event && this.selection.coneOf(this.event.record, this.event.time + EFFECTS_US);
  }

  filter(query: string): void {
    const options = { own: this.comparison?.words.own, bodies: this.details, listedMax: LISTED_MAX };
    this.result = query === "" ? undefined : searchRun(this.model, query, options);
  }

  /** @param hidden  The groups that are not listed. A change must be a new set. */
  listEvents(messageSet: MessageSet, hidden: ReadonlySet<EventGroup>): EventList {
    const { result } = this;
    const inputs = [result, messageSet, hidden];
    if (this.#list?.inputs.every((input, place) => input === inputs[place]) === true) return this.#list.list;
    const list =
      result === undefined
        ? new MergedEvents(this, hidden.has("message") ? undefined : this.index.list(messageSet), hidden)
        : new FoundEvents(this.events, result.found, hidden);
    this.#list = { inputs, list };
    return list;
  }

  /** The groups that the run has, with their numbers of matches, or else of events in a range. */
  countGroups(
    messageSet: MessageSet,
    { from, to }: { readonly from: number; readonly to: number },
  ): [EventGroup, number][] {
    const times = (this.#groupTimes ??= listGroupTimes(this.events));
    const { result } = this;
    const logs = result?.found.filter(({ kind, what }) => kind === "point" && isLogText(what)).length ?? 0;
    const count = (group: EventGroup): number => {
      if (result !== undefined) return group === "log" ? logs : result.counts[group] - (group === "point" ? logs : 0);
      if (group === "message") return this.index.list(messageSet).countIn(from, to);
      const own = times.get(group) ?? [];
      return firstAfter(own, to) - firstAfter(own, from - 1);
    };
    const exists = (group: EventGroup): boolean =>
      (group === "message" ? this.model.messages.sent : (times.get(group) ?? [])).length > 0;
    return EVENT_GROUPS.filter(exists).map((group) => [group, count(group)]);
  }
}
