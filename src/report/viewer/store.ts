// The state that all panes share. `view` has everything that the reader has chosen, and the address mirrors it.
//
// A pane reads the store and calls its methods. Each change calls `onChange`, which renders all panes again.
import type { Interval } from "../../trace/annotations.ts";
import type { DiffModel } from "../diff/diff-model.ts";
import { NODES_MAX } from "../model/lane-bands.ts";
import type { ReportModel } from "../model/model.ts";
import type { Runs } from "../model/state-table.ts";
import type { StoryItem } from "../model/told-model.ts";
import { AddressBar } from "./address-bar.ts";
import { timeOfRecord } from "./cone.ts";
import { DiffMarkLists } from "./diff-marks.ts";
import { DiffWords } from "./diff-words.ts";
import type { EventList } from "./event-list.ts";
import { parseLink } from "./link.ts";
import type { MessageSet } from "./message-index.ts";
import { EventOrder, HlcOrder } from "./order.ts";
import { Player } from "./player.ts";
import type { RequestIndex } from "./request-index.ts";
import { formatFieldQuery, type Leaf } from "./run-details.ts";
import type { RunEvent, RunEvents } from "./run-events.ts";
import { RunView } from "./run-view.ts";
import { readScheme, type Scheme } from "./theme.ts";
import { TimeWindow } from "./time-window.ts";
import { PLAIN_VIEW, toggleItem, type AxisName, type ViewState } from "./view-state.ts";
import type { Axis } from "./view.ts";

const NOTICE_MS = 5_000;
/** The room around events that a range is fitted to, as a part of their span. */
const FIT_MARGIN = 0.15;
/** The least such room, µs. */
const FIT_MARGIN_MIN = 500;
/** A click on a field fits the range to the events with the same value, if they are at most this many. */
const FITTED_MATCHES_MAX = 12;

/** The fault before the damage and the failure after it are near within this many lengths of the damage's range. */
const NEAR_FACTOR = 4;
/** The unit in which times are printed. */
const PRINTED_US = 1_000;

/** What the page shows for the moment, or by the reader's system. No link carries it. */
export interface ScreenState {
  readonly dialog: "export" | "help" | undefined;
  readonly scheme: Scheme;
  /** Words about the event under the pointer. */
  readonly pointed: string;
  readonly notice: string;
}

export class Store {
  readonly runs: readonly [RunView, ...RunView[]];
  readonly models: Runs;
  readonly diff: DiffModel | undefined;
  readonly requests: RequestIndex | undefined;
  readonly endTime: number;
  readonly axes: readonly AxisName[];
  /** The view at which the page opens. */
  readonly first: ViewState;
  /** Moves the range of the view. */
  readonly window: TimeWindow;
  readonly player: Player;
  readonly address: AddressBar;
  screen: ScreenState = { dialog: undefined, scheme: readScheme(), pointed: "", notice: "" };
  /** Resolves when the bodies are unpacked, which begins when the timeline is first shown. */
  loading: Promise<void> | undefined;
  onChange: () => void = () => undefined;
  #view: ViewState;
  readonly #orders: Partial<Record<AxisName, Axis>> = {};
  #noticeTimer = 0;

  constructor(page: ReportModel | DiffModel, requests?: RequestIndex) {
    const isDiff = "runs" in page;
    this.diff = isDiff ? page : undefined;
    this.models = isDiff ? page.runs : [page];
    this.runs = isDiff ? [compare(page, 0), compare(page, 1)] : [new RunView(page, "")];
    this.requests = requests;
    this.endTime = Math.max(...this.models.map(({ endTime }) => endTime));
    this.axes = !isDiff && page.stamps.at.length > 0 ? ["time", "order", "hlc"] : ["time", "order"];
    const { range: home, cursor } = isDiff ? { range: page.window, cursor: page.time } : findHome(page);
    this.window = new TimeWindow(home, this.endTime, (range) => this.set({ range }));
    this.player = new Player(
      (by) => this.#play(by),
      () => this.onChange(),
    );
    this.first = {
      ...PLAIN_VIEW,
      cursor: this.#clamp(cursor),
      range: { from: this.window.from, to: this.window.to },
      request: requests?.table.selected ?? -1,
      variableLanes: isDiff ? [] : (page.variables?.lanes ?? []),
      showsAllNodes: this.models.every(({ nodes }) => nodes.length <= NODES_MAX),
    };
    this.#view = this.first;
    this.address = new AddressBar(this.first);
  }

  get view(): ViewState {
    return this.#view;
  }

  get cursor(): number {
    return this.#view.cursor;
  }

  get run(): RunView {
    return this.runs[this.#view.activeRun] ?? this.runs[0];
  }

  get measured(): Interval | undefined {
    if (this.#view.ruler === undefined) return undefined;
    const [anchor, end = this.cursor] = this.#view.ruler;
    return { from: this.#clamp(Math.min(anchor, end)), to: this.#clamp(Math.max(anchor, end)) };
  }

  get messageSet(): MessageSet {
    return this.#view.showsHeartbeats ? "all" : "regular";
  }

  get list(): EventList {
    const { hiddenGroups, hiddenMatches } = this.#view;
    return this.run.listEvents(this.messageSet, this.run.result === undefined ? hiddenGroups : hiddenMatches);
  }

  /** The scale of the chosen axis; `undefined` for time. It is made on demand, because a large run has millions of moments. */
  get order(): Axis | undefined {
    const { axis } = this.#view;
    if (axis === "time") return undefined;
    return (this.#orders[axis] ??= axis === "hlc" ? new HlcOrder(this.models[0]) : new EventOrder(...this.models));
  }

  #clamp(time: number): number {
    return Math.max(0, Math.min(this.endTime, Math.round(time)));
  }

  /** The only way in which the view changes. The matches and the selected events of the runs follow from it. */
  set(change: Partial<ViewState>): void {
    const before = this.#view;
    this.#view = { ...before, ...change };
    if (this.#view.query !== before.query) this.#search();
    if ("selection" in change) this.#findSelected();
    if (this.#view.page === "timeline") this.loading ??= this.#loadDetails();
    else if (this.player.isPlaying) this.player.toggle();
    this.onChange();
  }

  setScreen(change: Partial<ScreenState>): void {
    this.screen = { ...this.screen, ...change };
    this.onChange();
  }

  #search(): void {
    for (const run of this.runs) run.filter(this.#view.query.trim());
  }

  /** Before the first difference of two runs, an event is selected in both. */
  #findSelected(): void {
    const { selection, showsAllNodes, pinnedNodes } = this.#view;
    const event = selection && this.run.events.ofLink(selection);
    const isShared = event !== undefined && event.record >= 0 && event.record < (this.diff?.record ?? 0);
    for (const run of this.runs)
      run.select(run === this.run ? event : isShared ? run.events.ofRecord(event.record) : undefined);
    // A selected node leaves its folded group.
    const node = this.run.model.nodes[event?.lane ?? -1]?.id;
    if (node !== undefined && !showsAllNodes && !pinnedNodes.includes(node) && !this.run.isKeyNode(node))
      this.#view = { ...this.#view, pinnedNodes: [...pinnedNodes, node] };
  }

  async #loadDetails(): Promise<void> {
    await Promise.all(this.runs.map((run) => run.loadDetails()));
    this.#search();
    this.onChange();
  }

  /** Shows a short message, and reads it out. */
  notify(notice: string): void {
    clearTimeout(this.#noticeTimer);
    this.#noticeTimer = window.setTimeout(() => this.setScreen({ notice: "" }), NOTICE_MS);
    this.setScreen({ notice });
  }

  /** The first visit of the timeline selects the failure, or the last step of the damage if that lies long before it. */
  showPage(page: ViewState["page"]): void {
    const isFirstVisit = page === "timeline" && this.loading === undefined && this.#view.selection === undefined;
    this.set({ page });
    if (!isFirstVisit) return;
    const { model, events } = this.run;
    const isAtDamage = this.diff === undefined && this.first.cursor < (model.failure?.time ?? 0);
    const step = isAtDamage ? model.story.findLast(({ time }) => time <= this.first.cursor) : undefined;
    this.select(step === undefined ? this.#findFailure() : events.ofStep(step));
  }

  showRun(activeRun: number): void {
    this.select(this.runs[activeRun]?.event, activeRun);
  }

  select(event: RunEvent | undefined, activeRun = this.#view.activeRun): void {
    const { events } = this.runs[activeRun] ?? this.run;
    this.set({ activeRun, selection: event && events.linkTo(event), span: -1 });
  }

  /** Selects an event, and brings it into view. */
  open(event: RunEvent): void {
    this.select(event);
    this.unfoldSelected();
    this.goTo(event.time);
  }

  openRecord(record: number, time: number, activeRun = this.#view.activeRun): void {
    const { events } = this.runs[activeRun] ?? this.run;
    this.select(events.ofRecord(events.resolve(record)), activeRun);
    this.goTo(time);
  }

  openStep(step: StoryItem, activeRun = this.#view.activeRun): void {
    this.select((this.runs[activeRun] ?? this.run).events.ofStep(step), activeRun);
    this.goTo(step.time);
  }

  /** Selects the change of a variable, and gives that variable a lane. */
  openChange(change: Parameters<RunEvents["ofChange"]>[0]): void {
    const event = this.run.events.ofChange(change);
    if (event === undefined) return;
    if (!this.#view.variableLanes.includes(change.path)) this.toggleVariable(change.path);
    this.set({ variable: change.path });
    this.open(event);
  }

  /** Goes to a time that the reader has typed. Times are printed in whole ms, so it goes past the changes that print as this one. */
  goToPrinted(at: number): void {
    const isWithin = ({ kind, time }: RunEvents["entries"][number]): boolean =>
      (kind === "variable" || kind === "state") && time > at && time < at + PRINTED_US;
    const change = at % PRINTED_US === 0 ? this.run.events.entries.findLast(isWithin) : undefined;
    this.goTo(change?.time ?? at);
  }

  /** Selects the main failure, at the moment that the console and the summary name. */
  openFailure(): void {
    const event = this.#findFailure();
    if (event === undefined) return;
    this.open(event);
    this.goTo(this.run.model.failure?.time ?? event.time);
  }

  #findFailure(): RunEvent | undefined {
    const { model, events } = this.run;
    return this.diff === undefined && model.failure
      ? events.ofKey(events.keyOfFinding(model.failure.finding))
      : undefined;
  }

  unfoldSelected(): void {
    const { openNodes } = this.#view;
    if (openNodes !== undefined && !this.run.isNarrow)
      this.set({ openNodes: [...new Set([...openNodes, ...this.run.listNodesOfSelected()])] });
  }

  /** Takes the nodes that the lanes have unfolded by themselves, and have drawn already. */
  keepOpenNodes(openNodes: readonly string[]): void {
    this.#view = { ...this.#view, openNodes };
    this.address.amend({ openNodes });
  }

  /** Chooses a variable, and adds or removes its lane. A new lane unfolds the nodes that have it. */
  toggleVariable(path: string): void {
    const { variableLanes, openNodes = [] } = this.#view;
    const changes = variableLanes.includes(path) ? [] : (this.run.model.variables?.log.paths[path] ?? []);
    this.set({
      variable: path,
      variableLanes: toggleItem(variableLanes, path),
      openNodes: [...new Set([...openNodes, ...changes.map(({ node }) => node)])],
    });
  }

  goTo(at: number): void {
    if (at < this.window.from || at > this.window.to) this.window.reveal(at);
    this.set({ cursor: this.#clamp(at) });
  }

  fit({ from, to }: Interval): void {
    const margin = Math.max(FIT_MARGIN_MIN, (to - from) * FIT_MARGIN);
    this.window.ease(from - margin, to + margin);
  }

  /** Filters by the value of a field, and shows all its matches if they are few. A second click ends the filter. */
  filterByField(field: Leaf): void {
    const query = formatFieldQuery(field);
    if (query === this.#view.query) return this.set({ query: "" });
    this.set({ query, tab: "events" });
    const span = this.run.findSpanOfMatches();
    if (span === undefined || (this.run.result?.count ?? 0) > FITTED_MATCHES_MAX) return;
    if (span.from < this.window.from || span.to > this.window.to) this.fit(span);
  }

  #play(by: number): boolean {
    const { from, to } = this.window;
    // While it plays slowly, parts of µs add up.
    const cursor = Math.min(this.endTime, this.cursor + by);
    if (cursor < from || cursor > to + by) this.window.show(cursor, cursor + to - from);
    else if (cursor > to - (to - from) / 20) this.window.show(from + by, to + by);
    this.set({ cursor });
    return cursor < this.endTime;
  }

  /**
   * Shows the view that the address has. The page itself always writes a range. An address without one is a link from the summary or
   * the console, which names only a place and leaves the reader's other choices as they are.
   */
  readAddress(): void {
    const given = parseLink(location.hash);
    if (given.range !== undefined) {
      const view = this.#validate({ ...this.first, ...given });
      this.set(view);
      this.window.show(view.range.from, view.range.to);
    } else if (given.page === "summary") this.set(this.#validate({ ...this.#view, ...given }));
    else this.#followLink(given);
    this.address.adopt(this.#view, { isWhole: given.range !== undefined || given.page === "summary" });
  }

  /** Drops what this page does not have. The address may be that of another run. */
  #validate(view: ViewState): ViewState {
    const { requests, spans } = this.requests?.table ?? {};
    const hasTab = {
      events: true,
      requests: this.requests !== undefined,
      variables: this.run.model.variables !== undefined,
    };
    return {
      ...view,
      cursor: this.#clamp(view.cursor),
      activeRun: Math.min(view.activeRun, this.runs.length - 1),
      axis: this.axes.includes(view.axis) ? view.axis : "time",
      tab: hasTab[view.tab] ? view.tab : "events",
      request: view.request < (requests?.first.length ?? 0) ? view.request : -1,
      span: view.span < (spans?.start.length ?? 0) ? view.span : -1,
    };
  }

  /** The range and the request follow from the moment or the record of a link. */
  #followLink(given: Partial<ViewState>): void {
    const { cursor, selection, request } = given;
    const isPlace = cursor !== undefined || selection !== undefined;
    if (!isPlace) this.showPage("timeline");
    // A filter could hide the linked event.
    const cleared = isPlace && { selection: undefined, span: -1, query: "", activeRun: 0 };
    this.set(this.#validate({ ...this.#view, ...cleared, ...given }));
    if (!isPlace) return;
    // A failure at a deadline has no record that a link could name.
    if (selection === undefined && cursor === this.run.model.failure?.time) this.select(this.#findFailure());
    this.unfoldSelected();
    const { model, event } = this.run;
    const record = selection?.by === "record" ? selection.index : -1;
    const own = this.requests?.findRequest(event?.record ?? record) ?? -1;
    if (own >= 0 && request === undefined) this.set({ request: own });
    const at = cursor ?? timeOfRecord(model, record) ?? event?.time;
    if (at === undefined) return;
    if (this.diff === undefined) {
      // A step of the summary opens as close as the damage is shown.
      const { from, to } = findDamage(model);
      const shift = at >= from && at <= to ? 0 : at - (from + to) / 2;
      this.window.show(from + shift, to + shift);
    }
    this.goTo(at);
  }
}

function compare(diff: DiffModel, run: 0 | 1): RunView {
  const comparison = { marks: new DiffMarkLists(diff.marks[run]), words: new DiffWords(diff, run) };
  return new RunView(diff.runs[run], run === 0 ? "-a" : "-b", comparison);
}

/** The timeline opens at the failure, unless that only shows damage which was done long before. */
function findHome(model: ReportModel): Pick<ViewState, "range" | "cursor"> {
  const damage = findDamage(model);
  const { failure, cursor, window } = model;
  if (failure === undefined) return { range: widen(damage, window.to), cursor };
  const isFar = failure.time - damage.to > NEAR_FACTOR * (damage.to - damage.from);
  return isFar ? { range: damage, cursor } : { range: widen(damage, failure.time), cursor: failure.time };
}

/** The range of the model, extended to the start of the fault before a failure if that is near. */
function findDamage({ window, findings, faults }: ReportModel): Interval {
  const start = findings.length === 0 ? undefined : faults.findLast(({ from }) => from <= window.to)?.from;
  if (start === undefined || window.from - start > NEAR_FACTOR * (window.to - window.from)) return window;
  const range = widen(window, start);
  return range === window ? window : { from: range.from, to: range.to + (range.to - range.from) * FIT_MARGIN };
}

/** Extends a range so that a moment lies well inside it. */
function widen(range: Interval, at: number): Interval {
  if (at >= range.from && at <= range.to) return range;
  const margin = (Math.max(range.to, at) - Math.min(range.from, at)) * FIT_MARGIN;
  return { from: Math.min(range.from, at - margin), to: Math.max(range.to, at + margin) };
}
