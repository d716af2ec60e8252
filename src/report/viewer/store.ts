// The state that all panes share: the view, the selection, the cursor, the visible range and the filter. The address mirrors it.
//
// A pane reads the store and calls its methods. Each change calls `onChange`, which renders all panes again.
import type { DiffModel } from "../diff/diff-model.ts";
import type { ReportModel } from "../model/model.ts";
import type { Runs } from "../model/state-table.ts";
import { timeOfRecord } from "./cone.ts";
import { DiffMarkLists } from "./diff-marks.ts";
import { DiffWords } from "./diff-words.ts";
import type { EventList } from "./event-list.ts";
import { hashOf, opensTimeline, placeOf, type AxisName } from "./link.ts";
import type { MessageSet } from "./message-index.ts";
import { EventOrder, HlcOrder } from "./order.ts";
import { Player } from "./player.ts";
import type { RequestIndex } from "./request-index.ts";
import { formatFieldQuery, type Leaf } from "./run-details.ts";
import type { EventGroup, RunEvent } from "./run-events.ts";
import { RunView } from "./run-view.ts";
import { readScheme, type Scheme } from "./theme.ts";
import { TimeWindow } from "./time-window.ts";
import type { Axis } from "./view.ts";

/** Browsers refuse an address that changes with every frame. */
const ADDRESS_DELAY_MS = 200;
const NOTICE_MS = 5_000;
/** The room around events that a range is fitted to, as a part of their span. */
const FIT_MARGIN = 0.15;
/** The least such room, µs. */
const FIT_MARGIN_MIN = 500;
/** A click on a field fits the range to the events with the same value, if they are at most this many. */
const FITTED_MATCHES_MAX = 12;

/** A fault is near the damage if it starts within this many lengths of the damage's range before it. */
const NEAR_FAULT_FACTOR = 4;

export interface Range {
  readonly from: number;
  readonly to: number;
}

/** The settings that a pane changes without further effects. */
export interface Settings {
  /** Of two runs, the one that the list, the map and the inspector show. */
  readonly activeRun: number;
  readonly axis: AxisName;
  readonly showsHeartbeats: boolean;
  /** The groups that the list leaves out, without and with a filter. */
  readonly hiddenGroups: ReadonlySet<EventGroup>;
  readonly hiddenMatches: ReadonlySet<EventGroup>;
  readonly tab: "events" | "requests" | "variables";
  /** The pane under the lanes of a phone. */
  readonly pane: "details" | "cluster" | "events";
  readonly dialog: "export" | "help" | undefined;
  readonly scheme: Scheme;
  /** The selected request, and the selected one of its steps; −1 for none. */
  readonly request: number;
  readonly span: number;
  /** Words about the event under the pointer. */
  readonly pointed: string;
  readonly notice: string;
  /** The ends of the measured span. Without the second one, it follows the cursor. */
  readonly ruler: readonly [anchor: number, end?: number] | undefined;
}

export class Store {
  readonly runs: readonly [RunView, ...RunView[]];
  readonly models: Runs;
  readonly diff: DiffModel | undefined;
  readonly requests: RequestIndex | undefined;
  readonly endTime: number;
  readonly axes: readonly AxisName[];
  /** The range at which the timeline opens. */
  readonly home: Range;
  readonly window: TimeWindow;
  readonly player: Player;
  settings: Settings;
  isTimelineShown = false;
  cursor: number;
  query = "";
  /** The field of a body that the reader clicked. */
  field: Leaf | undefined;
  /** Resolves when the bodies are unpacked, which begins when the timeline is first shown. */
  loading: Promise<void> | undefined;
  onChange: () => void = () => undefined;
  readonly #orders: Partial<Record<AxisName, Axis>> = {};
  #addressTimer = 0;
  #noticeTimer = 0;

  constructor(page: ReportModel | DiffModel, requests?: RequestIndex) {
    const isDiff = "runs" in page;
    this.diff = isDiff ? page : undefined;
    this.models = isDiff ? page.runs : [page];
    this.runs = isDiff ? [compare(page, 0), compare(page, 1)] : [new RunView(page, "")];
    this.requests = requests;
    this.endTime = Math.max(...this.models.map(({ endTime }) => endTime));
    this.axes = !isDiff && page.stamps.at.length > 0 ? ["time", "order", "hlc"] : ["time", "order"];
    const failure = isDiff ? undefined : page.findings[0]?.time;
    this.home = isDiff ? page.window : widen(findDamage(page), failure ?? page.window.to);
    this.cursor = Math.min(this.endTime, isDiff ? page.time : (failure ?? page.cursor));
    this.window = new TimeWindow(this.home, this.endTime, {
      changed: () => this.onChange(),
      settled: () => this.#writeAddressSoon(),
    });
    this.player = new Player(
      (by) => this.#play(by),
      () => this.onChange(),
    );
    this.settings = {
      activeRun: 0,
      axis: "time",
      showsHeartbeats: false,
      hiddenGroups: new Set(["point"]),
      hiddenMatches: new Set(),
      tab: "events",
      pane: "details",
      dialog: undefined,
      scheme: readScheme(),
      request: requests?.table.selected ?? -1,
      span: -1,
      pointed: "",
      notice: "",
      ruler: undefined,
    };
  }

  get run(): RunView {
    return this.runs[this.settings.activeRun] ?? this.runs[0];
  }

  get measured(): Range | undefined {
    if (this.settings.ruler === undefined) return undefined;
    const [anchor, end = this.cursor] = this.settings.ruler;
    const clamp = (time: number): number => Math.max(0, Math.min(this.endTime, Math.round(time)));
    return { from: clamp(Math.min(anchor, end)), to: clamp(Math.max(anchor, end)) };
  }

  get messageSet(): MessageSet {
    return this.settings.showsHeartbeats ? "all" : "regular";
  }

  get list(): EventList {
    const { hiddenGroups, hiddenMatches } = this.settings;
    return this.run.listEvents(this.messageSet, this.run.result === undefined ? hiddenGroups : hiddenMatches);
  }

  /** The scale of the chosen axis; `undefined` for time. It is made on demand, because a large run has millions of moments. */
  get order(): Axis | undefined {
    const { axis } = this.settings;
    if (axis === "time") return undefined;
    return (this.#orders[axis] ??= axis === "hlc" ? new HlcOrder(this.models[0]) : new EventOrder(...this.models));
  }

  set(change: Partial<Settings>): void {
    this.settings = { ...this.settings, ...change };
    if ("axis" in change) this.writeAddress();
    this.onChange();
  }

  /** Shows a short message, and reads it out. */
  notify(notice: string): void {
    clearTimeout(this.#noticeTimer);
    this.#noticeTimer = window.setTimeout(() => this.set({ notice: "" }), NOTICE_MS);
    this.set({ notice });
  }

  /** Selects an event of a run. Before the first difference of two runs, it is selected in both. */
  select(event: RunEvent | undefined, activeRun = this.settings.activeRun): void {
    const isShared = event !== undefined && event.record >= 0 && event.record < (this.diff?.record ?? 0);
    this.runs.forEach((run, index) =>
      run.select(index === activeRun ? event : isShared ? run.events.ofRecord(event.record) : undefined),
    );
    this.set({ activeRun, span: -1 });
  }

  /** Selects an event, and brings it into view. */
  open(event: RunEvent): void {
    this.select(event);
    this.run.unfoldSelected();
    this.goTo(event.time);
  }

  openRecord(record: number, time: number, activeRun = this.settings.activeRun): void {
    const { events } = this.runs[activeRun] ?? this.run;
    this.select(events.ofRecord(events.resolve(record)), activeRun);
    this.goTo(time);
  }

  goTo(at: number): void {
    if (at < this.window.from || at > this.window.to) this.window.reveal(at);
    this.cursor = Math.max(0, Math.min(this.endTime, Math.round(at)));
    this.writeAddress();
    this.onChange();
  }

  fit({ from, to }: Range): void {
    const margin = Math.max(FIT_MARGIN_MIN, (to - from) * FIT_MARGIN);
    this.window.ease(from - margin, to + margin);
  }

  filter(query: string, field?: Leaf): void {
    this.query = query;
    this.field = field;
    for (const run of this.runs) run.filter(query.trim());
    this.writeAddress();
    this.onChange();
  }

  /** Filters by the value of a field, and shows all its matches if they are few. A second click ends the filter. */
  filterByField(field: Leaf): void {
    const query = formatFieldQuery(field);
    if (query === this.query) return this.filter("");
    this.filter(query, field);
    this.set({ tab: "events" });
    const times = this.run.result?.found.map(({ time }) => time) ?? [];
    if (times.length > FITTED_MATCHES_MAX || times.every((time) => time >= this.window.from && time <= this.window.to))
      return;
    this.fit({ from: Math.min(...times), to: Math.max(...times) });
  }

  #play(by: number): boolean {
    const { from, to } = this.window;
    // While it plays slowly, parts of µs add up.
    this.cursor = Math.min(this.endTime, this.cursor + by);
    if (this.cursor < from || this.cursor > to + by) this.window.show(this.cursor, this.cursor + to - from);
    else if (this.cursor > to - (to - from) / 20) this.window.show(from + by, to + by);
    this.onChange();
    return this.cursor < this.endTime;
  }

  /** The part of a link to the timeline as it is now. */
  get hash(): string {
    const { from, to } = this.window;
    const { axis, activeRun } = this.settings;
    const record = this.run.event?.record ?? -1;
    return hashOf({ time: Math.round(this.cursor), from, to, record, run: activeRun, axis, query: this.query.trim() });
  }

  writeAddress(): void {
    clearTimeout(this.#addressTimer);
    if (this.isTimelineShown) history.replaceState(null, "", this.hash);
  }

  #writeAddressSoon(): void {
    clearTimeout(this.#addressTimer);
    this.#addressTimer = window.setTimeout(() => this.writeAddress(), ADDRESS_DELAY_MS);
  }

  readAddress(): void {
    const { hash } = location;
    clearTimeout(this.#addressTimer);
    // The address is not written while it is being read.
    this.isTimelineShown = false;
    if (opensTimeline(hash)) {
      if (this.loading === undefined) this.#startTimeline();
      if (hash.includes("=")) this.#readPlace(hash);
      if (hash === "#requests" && this.requests !== undefined) this.set({ tab: "requests", pane: "events" });
      if (hash === "#variables") this.set({ tab: "variables", pane: "events" });
      this.isTimelineShown = true;
    } else if (this.player.isPlaying) this.player.toggle();
    this.onChange();
  }

  #startTimeline(): void {
    const { model, events } = this.run;
    if (this.diff === undefined && model.findings.length > 0) this.select(events.ofKey(events.keyOfFinding(0)));
    this.loading = Promise.all(this.runs.map((run) => run.loadDetails())).then(() => {
      for (const run of this.runs) run.filter(this.query.trim());
      this.onChange();
    });
  }

  #readPlace(hash: string): void {
    const { time, from, to, record = -1, run, query, axis } = placeOf(hash);
    const activeRun = Math.min(run, this.runs.length - 1);
    const { model, events } = this.runs[activeRun] as RunView;
    this.set({ axis: this.axes.includes(axis) ? axis : "time" });
    if (query !== this.query) this.filter(query);
    const event = events.ofRecord(events.resolve(record));
    this.select(event, activeRun);
    this.run.unfoldSelected();
    const request = this.requests?.findRequest(event?.record ?? record) ?? -1;
    if (request >= 0) this.set({ request });
    const at = time ?? timeOfRecord(model, record);
    if (from !== undefined && to !== undefined && to > from) this.window.show(from, to);
    else if (at !== undefined && this.diff === undefined) {
      // A step of the summary opens as close as the damage is shown.
      const { from: start, to: end } = findDamage(model);
      const shift = at >= start && at <= end ? 0 : at - (start + end) / 2;
      this.window.show(start + shift, end + shift);
    }
    if (at !== undefined) this.goTo(at);
  }
}

function compare(diff: DiffModel, run: 0 | 1): RunView {
  const comparison = { marks: new DiffMarkLists(diff.marks[run]), words: new DiffWords(diff, run) };
  return new RunView(diff.runs[run], run === 0 ? "-a" : "-b", comparison);
}

/** The range of the model, extended to the start of the fault before a failure if that is near. */
function findDamage({ window, findings, faults }: ReportModel): Range {
  const start = findings.length === 0 ? undefined : faults.findLast(({ from }) => from <= window.to)?.from;
  if (start === undefined || window.from - start > NEAR_FAULT_FACTOR * (window.to - window.from)) return window;
  const range = widen(window, start);
  return range === window ? window : { from: range.from, to: range.to + (range.to - range.from) * FIT_MARGIN };
}

/** Extends a range so that a moment lies well inside it. */
function widen(range: Range, at: number): Range {
  if (at >= range.from && at <= range.to) return range;
  const margin = (Math.max(range.to, at) - Math.min(range.from, at)) * FIT_MARGIN;
  return { from: Math.min(range.from, at - margin), to: Math.max(range.to, at + margin) };
}
