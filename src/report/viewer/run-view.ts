import type { Interval } from "../../trace/annotations.ts";
import type { EventDetails } from "../model/event-details.ts";
import type { Band, ReportModel } from "../model/model.ts";
import { bandsOf, firstAfter } from "../model/state-at.ts";
import { readData } from "../packed/read-block.ts";
import { Selection, type Cone } from "./cone.ts";
import type { DiffMarkLists } from "./diff-marks.ts";
import type { DiffWords } from "./diff-words.ts";
import { EventList, listGroupTimes } from "./event-list.ts";
import { listKeyNodes } from "./key-nodes.ts";
import { LanePlanner, type Folding, type Layout } from "./layout.ts";
import { MessageIndex, type MessageSet } from "./message-index.ts";
import { RunDetails } from "./run-details.ts";
import { EVENT_GROUPS, RunEvents, type EventGroup, type EventKind, type RunEvent } from "./run-events.ts";
import { searchRun, type SearchResult } from "./search.ts";
import type { Timeline } from "./timeline.ts";
import { unpacked } from "./unpack.ts";
import type { ViewState } from "./view-state.ts";
import { isNarrow } from "./view.ts";
import type { Reaction } from "../model/told-model.ts";

/** Effects later than this after their cause are not followed, µs. */
const EFFECTS_US = 5_000_000;

/** More unfolded nodes would push each other off the screen. */
const SUSPECTS_MAX = 3;
/** The kinds of events that show in the tracks of their node. */
const TRACK_KINDS: readonly EventKind[] = ["state", "point", "variable", "code"];

export interface Comparison {
  readonly marks: DiffMarkLists;
  readonly words: DiffWords;
}

/** One run on the page: its indexes, and what the view comes to in it: its lanes, its selected event and its matches. */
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
  #keyNodes: readonly number[] | undefined;
  #planner: { readonly variableLanes: readonly string[]; readonly planner: LanePlanner } | undefined;
  #layout: { readonly inputs: readonly unknown[]; readonly layout: Layout } | undefined;
  #list: { readonly inputs: readonly unknown[]; readonly list: EventList } | undefined;
  #groupTimes: Map<EventGroup, number[]> | undefined;

  constructor(model: ReportModel, suffix: string, comparison?: Comparison) {
    this.model = model;
    this.suffix = suffix;
    this.comparison = comparison;
    this.index = new MessageIndex(model);
    this.events = new RunEvents(model);
    this.selection = new Selection(model);
  }

  /** False on a bare page. */
  get hasDetails(): boolean {
    return document.getElementById(`bodies${this.suffix}`) !== null;
  }

  async loadDetails(): Promise<void> {
    if (this.hasDetails)
      this.details = new RunDetails(readData(await unpacked(`bodies${this.suffix}`)) as EventDetails);
  }

  /** True on a phone, where lanes unfold only when the reader taps them. */
  get isNarrow(): boolean {
    return isNarrow(this.timeline?.frame?.scene.width ?? 0);
  }

  get keyNodes(): readonly number[] {
    return (this.#keyNodes ??= listKeyNodes(this.model));
  }

  isKeyNode(name: string): boolean {
    return this.keyNodes.includes(this.model.names.indexOf(name));
  }

  /** The nodes to unfold at first: those that the account names and those with activity in the visible range, or none on a phone and for two runs. */
  chooseOpenNodes(view: ViewState, { width, height }: { readonly width: number; readonly height: number }): string[] {
    if (isNarrow(width) || this.comparison !== undefined) return [];
    const suspects = this.model.variables?.suspects.slice(0, SUSPECTS_MAX) ?? [];
    const folding = this.#readFolding({ ...view, openNodes: [...this.listNodesOfSelected(), ...suspects] });
    const open = this.#plan(view).chooseOpen(folding, { range: view.range, height, keyNodes: this.keyNodes });
    return [...open].flatMap((node) => this.model.names[node] ?? []);
  }

  layOut(view: ViewState, height: number): Layout {
    const inputs = [view.variableLanes, view.showsAllNodes, view.pinnedNodes, view.openNodes, height];
    if (this.#layout === undefined || !areSame(this.#layout.inputs, inputs))
      this.#layout = { inputs, layout: this.#plan(view).layOut(this.#readFolding(view), height) };
    return this.#layout.layout;
  }

  #plan({ variableLanes }: ViewState): LanePlanner {
    if (this.#planner?.variableLanes !== variableLanes)
      this.#planner = { variableLanes, planner: new LanePlanner(this.model, variableLanes) };
    return this.#planner.planner;
  }

  #readFolding({ showsAllNodes, pinnedNodes, openNodes = [] }: ViewState): Folding {
    const find = (names: readonly string[]): number[] =>
      this.model.nodes.flatMap(({ id }, node) => (names.includes(id) ? node : []));
    const pinned = showsAllNodes ? undefined : new Set([...this.keyNodes, ...find(pinnedNodes)]);
    return { open: new Set(find(openNodes)), pinned };
  }

  select(event: RunEvent | undefined): void {
    this.event = event;
    const isSelected = ({ record }: { readonly record: number }): boolean => record === event?.record;
    if (this.reaction?.steps.some(isSelected) !== true) this.reaction = this.model.reactions.find(isSelected);
    this.selection.choose(event?.record ?? -1);
  }

  /** The node whose tracks show a selected state or program event, and for a lock its former holder too. */
  listNodesOfSelected(): string[] {
    const { event, model } = this;
    if (this.comparison !== undefined || event === undefined || !TRACK_KINDS.includes(event.kind)) return [];
    const isGrant = ({ record, tone }: Band): boolean => record >= 0 && record === event.record && tone === "access";
    const granted = model.nodes[event.lane]?.states.find(({ bands }) => bands.some(isGrant));
    const heldAt = model.nodes.map(
      (lane) =>
        bandsOf(lane, granted?.key ?? "").findLast(({ from, tone }) => from < event.time && tone === "access")?.from ??
        -1,
    );
    const latest = Math.max(...heldAt);
    const lanes = latest < 0 ? [event.lane] : [event.lane, heldAt.indexOf(latest)];
    return lanes.flatMap((lane) => model.nodes[lane]?.id ?? []);
  }

  /** The causes and effects of the selected event. */
  get cone(): Cone | undefined {
    return this.event && this.selection.coneOf(this.event.record, this.event.time + EFFECTS_US);
  }

  filter(query: string): void {
    const searched = { model: this.model, events: this.events, own: this.comparison?.words.own, bodies: this.details };
    this.result = query === "" ? undefined : searchRun(searched, query);
  }

  /** From the first match to the last; `undefined` without any. */
  findSpanOfMatches(): Interval | undefined {
    const { messages, places = [] } = this.result ?? {};
    const ends = [
      messages?.rows[0],
      messages?.rows.at(-1),
      ...[places[0], places.at(-1)].map((place) => (place === undefined ? undefined : ~place)),
    ];
    const times = ends.flatMap((key) => (key === undefined ? [] : this.events.ofKey(key).time));
    return times.length === 0 ? undefined : { from: Math.min(...times), to: Math.max(...times) };
  }

  /** @param hidden  The groups that are not listed. */
  listEvents(messageSet: MessageSet, hidden: readonly EventGroup[]): EventList {
    const { result } = this;
    const inputs = [result, messageSet, hidden];
    if (this.#list !== undefined && areSame(this.#list.inputs, inputs)) return this.#list.list;
    const { entries } = this.events;
    const isListed = (kind = ""): boolean => !hidden.some((group) => group === kind);
    const messages = isListed("message") ? (result?.messages ?? this.index.list(messageSet)) : undefined;
    const places = (result?.places ?? [...entries.keys()]).filter((place) => isListed(entries[place]?.kind));
    const list = new EventList(this, messages, places);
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
    const { entries } = this.events;
    const count = (group: EventGroup): number => {
      if (group === "message") return result?.messages.rows.length ?? this.index.list(messageSet).countIn(from, to);
      if (result !== undefined) return result.places.filter((place) => entries[place]?.kind === group).length;
      const own = times.get(group) ?? [];
      return firstAfter(own, to) - firstAfter(own, from - 1);
    };
    const exists = (group: EventGroup): boolean =>
      (group === "message" ? this.model.messages.sent : (times.get(group) ?? [])).length > 0;
    return EVENT_GROUPS.filter(exists).map((group) => [group, count(group)]);
  }
}

function areSame(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.every((input, place) => input === b[place]);
}
