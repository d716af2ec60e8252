import { formatSeconds } from "../../trace/units.ts";
import type { ReportModel } from "../model/model.ts";
import { momentWords, stateRowsHtml } from "../page/state-table.ts";
import { timeOfRecord } from "./cone.ts";
import { copy, write } from "./elements.ts";
import { listenToKeys } from "./keys.ts";
import { hashOf, placeOf, type AxisName } from "./link.ts";
import { EventOrder, stepIn } from "./order.ts";
import { Pane } from "./pane.ts";
import { Player } from "./player.ts";
import { SearchPanel } from "./search-panel.ts";
import { TimeWindow } from "./time-window.ts";
import type { Acts, PageView, ViewedPage } from "./viewed-page.ts";

const ANNOUNCE_AFTER_MS = 250;
const WRITTEN_AFTER_MS = 200;
const AXES: Readonly<Record<AxisName, string>> = {
  time: "virtual time",
  order: "order of events",
  hlc: "order of stamps",
};

/** One timeline or two, with one window, one cursor and one search. */
export class Viewer implements PageView {
  readonly panes: readonly [Pane, ...Pane[]];
  readonly window: TimeWindow;
  readonly #page: ViewedPage;
  readonly #endTime: number;
  readonly #player: Player;
  readonly #search: SearchPanel | undefined;
  readonly #drawn: () => void;
  #order: EventOrder | undefined;
  #axis: AxisName = "time";
  #cursor: number;
  #isAsked = false;
  #written = 0;
  #spoken = 0;

  constructor(page: ViewedPage) {
    this.#page = page;
    this.#endTime = Math.max(...page.runs.map(({ endTime }) => endTime));
    this.#cursor = Math.min(page.cursor, this.#endTime);
    this.window = new TimeWindow(page.window, this.#endTime, { changed: this.ask, settled: () => this.#writeSoon() });
    const pane = (model: ReportModel, run: number): Pane =>
      new Pane(model, page.runs.length === 1 ? "" : run === 0 ? "-a" : "-b", {
        order: this.#eventOrder,
        drawOver: (surface, scene) => page.drawOver?.(surface, scene, run),
      });
    this.panes = page.runs.map(pane) as [Pane, ...Pane[]];
    this.#player = new Player(
      (by) => this.#play(by),
      (words, isPlaying) => {
        write("speed", words);
        write("play", isPlaying ? "pause" : "play");
      },
    );
    this.#search = this.#searchPanel();
    const { acts, drawn } = page.join(this);
    this.#drawn = drawn;
    listenToKeys({ ...this.#acts(), ...acts });
    this.#listen();
    this.#readAddress();
    this.#moveCursor(this.#cursor, false);
  }

  get cursor(): number {
    return this.#cursor;
  }

  readonly #eventOrder = (): EventOrder => (this.#order ??= new EventOrder(...this.#page.runs));

  #searchPanel(): SearchPanel | undefined {
    const input = document.getElementById("query");
    if (!(input instanceof HTMLInputElement)) return undefined;
    const runs = this.panes.map(({ model, suffix }, run) => ({
      model,
      suffix,
      ...this.#page.searched?.(run as 0 | 1),
    }));
    return new SearchPanel(input, runs, {
      changed: (isByHand) => {
        if (isByHand) this.#writeAddress();
        this.ask();
      },
      goTo: ({ time, record }, run) => {
        this.select(record, run);
        this.goTo(time);
      },
    });
  }

  #listen(): void {
    addEventListener("resize", this.ask);
    addEventListener("hashchange", () => this.#readAddress());
    for (const query of ["(prefers-color-scheme: dark)", "(forced-colors: active)"])
      matchMedia(query).addEventListener("change", () => {
        for (const { timeline } of this.panes) timeline.retheme();
        this.ask();
      });
    for (const link of document.querySelectorAll<HTMLElement>("[data-time]"))
      link.addEventListener("click", (event) => {
        event.preventDefault();
        this.select(Number(link.dataset["record"] ?? -1));
        this.goTo(Number(link.dataset["time"]));
      });
    const choose = (record: number, at: number, run: number): void => {
      this.select(record, run);
      this.#moveCursor(at, true);
    };
    for (const [run, pane] of this.panes.entries())
      pane.listen(this.window, { ask: this.ask, choose: (record, at) => choose(record, at, run) });
  }

  #acts(): Acts {
    const { window } = this;
    return {
      left: () => window.pan(-0.2),
      right: () => window.pan(0.2),
      in: () => window.zoom(1 / 1.5, this.#anchor()),
      out: () => window.zoom(1.5, this.#anchor()),
      whole: () => window.ease(0, this.#endTime),
      first: () => window.ease(this.#page.window.from, this.#page.window.to),
      play: () => this.#player.toggle(),
      faster: () => this.#player.faster(1),
      slower: () => this.#player.faster(-1),
      search: () => this.#search?.focus(),
      time: () => document.getElementById("goto")?.focus(),
      "go-to-time": () => {
        const input = document.getElementById("goto");
        const seconds = input instanceof HTMLInputElement ? Number.parseFloat(input.value) : NaN;
        if (Number.isFinite(seconds)) this.goTo(Math.round(seconds * 1_000_000));
      },
      "next-state": () => this.#step("states", 1),
      "previous-state": () => this.#step("states", -1),
      "next-event": () => this.#step("events", 1),
      "previous-event": () => this.#step("events", -1),
      order: () => {
        const { axes } = this.#page;
        this.#axis = axes[(axes.indexOf(this.#axis) + 1) % axes.length] ?? "time";
        this.#writeAddress();
        this.ask();
      },
      link: () => {
        this.#writeAddress();
        copy(location.href, () => write("live", "The link to this moment is copied."));
        write(`says${this.panes[0].suffix}`, `Link to this moment: ${location.href}`);
      },
      none: () => {
        this.select(-1);
        this.#writeAddress();
      },
    };
  }

  /** Zooms keep the cursor where it is while it is in sight, else the middle. */
  #anchor(): number {
    const { from, to } = this.window;
    return this.#cursor >= from && this.#cursor <= to ? this.#cursor : (from + to) / 2;
  }

  #step(kind: "states" | "events", direction: 1 | -1): void {
    const stops = this.#page
      .stops(kind, this.#eventOrder)
      .map((times) => stepIn(times, this.#cursor, direction))
      .filter((stop) => stop !== undefined);
    if (stops.length > 0) this.goTo(direction > 0 ? Math.min(...stops) : Math.max(...stops));
  }

  /** Chooses a record of a run; of both where they are the same so far. */
  select(record: number, run = 0): void {
    this.panes.forEach(({ selection }, pane) =>
      selection.choose(pane === run || record < this.#page.shared ? record : -1),
    );
    this.ask();
  }

  goTo(at: number): void {
    this.window.reveal(at);
    this.#moveCursor(at, true);
  }

  #play(by: number): boolean {
    const at = this.#cursor + by;
    const { from, to } = this.window;
    if (at > to - (to - from) / 20) this.window.show(from + by, to + by);
    this.#moveCursor(at, false);
    return this.#cursor < this.#endTime;
  }

  #moveCursor(at: number, isByHand: boolean): void {
    // While it plays slowly, parts of µs add up.
    this.#cursor = Math.max(0, Math.min(this.#endTime, isByHand ? Math.round(at) : at));
    const { runs } = this.#page;
    const rows = document.getElementById("state-rows");
    if (rows !== null) rows.innerHTML = stateRowsHtml(runs, this.#cursor);
    write("cursor", `cursor at ${formatSeconds(Math.round(this.#cursor))}`);
    write("state-title", `All nodes at ${formatSeconds(Math.round(this.#cursor))}`);
    write("state-words", momentWords(runs, this.#cursor));
    if (isByHand) {
      this.#writeAddress();
      this.#speak();
    }
    this.ask();
  }

  /** Announces a moment after a pause, so that a held key is announced once. */
  #speak(): void {
    clearTimeout(this.#spoken);
    this.#spoken = setTimeout(() => {
      const told = this.#page.told?.(this.#cursor) ?? [];
      write("live", [formatSeconds(this.#cursor), ...told, momentWords(this.#page.runs, this.#cursor)].join(". "));
    }, ANNOUNCE_AFTER_MS) as unknown as number;
  }

  #writeAddress(): void {
    clearTimeout(this.#written);
    const { from, to } = this.window;
    const run = Math.max(
      0,
      this.panes.findIndex(({ selection }) => selection.record >= 0),
    );
    const record = this.panes[run]?.selection.record ?? -1;
    const place = { time: Math.round(this.#cursor), from, to, record, run, axis: this.#axis };
    history.replaceState(null, "", hashOf({ ...place, query: this.#search?.query ?? "" }));
  }

  /** Once the reader pauses: browsers refuse an address that changes with every frame. */
  #writeSoon(): void {
    clearTimeout(this.#written);
    this.#written = setTimeout(() => this.#writeAddress(), WRITTEN_AFTER_MS) as unknown as number;
  }

  #readAddress(): void {
    if (location.hash === "") return;
    const { time, from, to, record = -1, run, query, axis } = placeOf(location.hash);
    this.#axis = this.#page.axes.includes(axis) ? axis : "time";
    if (this.#search !== undefined) this.#search.query = query;
    this.select(record, run);
    if (from !== undefined && to !== undefined && to > from) this.window.show(from, to);
    const at = time ?? timeOfRecord(this.#page.runs[run] ?? this.#page.runs[0], record);
    if (at !== undefined) this.goTo(at);
  }

  /** Draws before the next frame, once however often it is asked. */
  readonly ask = (): void => {
    if (this.#isAsked) return;
    this.#isAsked = true;
    requestAnimationFrame(() => {
      this.#isAsked = false;
      this.draw();
    });
  };

  draw(): void {
    const { from, to } = this.window;
    const view = { from, to, cursor: this.#cursor, axis: this.#axis };
    this.panes.forEach((pane, run) => pane.draw(view, this.#search?.result(run)));
    write("axis", AXES[this.#axis]);
    write("main-title", `${this.panes.length === 1 ? "" : "Both runs, "}${windowWords(from, to)}`);
    this.#drawn();
  }
}

function windowWords(from: number, to: number): string {
  const digits = to - from < 100_000 ? 4 : to - from < 10_000_000 ? 2 : 1;
  const short = (micros: number): string => (micros / 1_000_000).toFixed(digits).replace(/\.?0+$/, "");
  return `${short(from)} to ${short(to)} s`;
}
