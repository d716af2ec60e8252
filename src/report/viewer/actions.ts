// What the keys and the buttons do.
import { nextFinding, stepToCause } from "./cone.ts";
import { stepIn } from "./order.ts";
import type { Store } from "./store.ts";
import { switchTheme } from "./chosen-theme.ts";
import { readScheme } from "./theme.ts";

type Direction = 1 | -1;

const PAN_PART = 0.2;
const ZOOM_FACTOR = 1.5;

export type Actions = ReturnType<typeof createActions>;

export function createActions(store: Store) {
  const { window, player } = store;
  const zoom = (factor: number): void => {
    const { from, to } = window;
    const anchor = store.cursor >= from && store.cursor <= to ? store.cursor : (from + to) / 2;
    window.ease(...window.scaled(factor, anchor));
  };
  const focus = (id: string): void => {
    // The pane must be shown first.
    queueMicrotask(() => document.querySelector<HTMLInputElement>(`#${id}`)?.select());
  };
  return {
    panLeft: () => window.pan(-PAN_PART),
    panRight: () => window.pan(PAN_PART),
    zoomIn: () => zoom(1 / ZOOM_FACTOR),
    zoomOut: () => zoom(ZOOM_FACTOR),
    fitRun: () => window.ease(0, store.endTime),
    fitSelection: () => fitSelection(store),
    home: () => {
      window.ease(store.first.range.from, store.first.range.to);
      if (store.diff !== undefined) store.goTo(store.diff.time);
    },
    play: () => {
      if (!player.isPlaying && store.cursor >= store.endTime) store.goTo(0);
      player.toggle();
    },
    faster: () => player.faster(1),
    slower: () => player.faster(-1),
    nextState: () => stepState(store, 1),
    previousState: () => stepState(store, -1),
    nextEvent: () => stepEvent(store, 1),
    previousEvent: () => stepEvent(store, -1),
    nextFailure: () => stepFailure(store, 1),
    previousFailure: () => stepFailure(store, -1),
    cause: () => stepCause(store),
    previousFault: () => {
      const fault = store.run.model.faults.findLast(({ from }) => from < store.cursor);
      if (fault !== undefined) store.openRecord(fault.record, fault.from);
    },
    nextAxis: () =>
      store.set({ axis: store.axes[(store.axes.indexOf(store.view.axis) + 1) % store.axes.length] ?? "time" }),
    filter: () => {
      store.set({ tab: "events", pane: "events" });
      focus("query");
    },
    goToTime: () => {
      store.set({ pane: "cluster" });
      focus("goto");
    },
    measure: () => {
      const { ruler } = store.view;
      store.set({ ruler: ruler?.length === 1 ? [ruler[0], store.cursor] : [store.cursor] });
    },
    deselect: () => {
      store.set({ ruler: undefined });
      store.select(undefined);
    },
    copyLink: () => {
      store.address.flush();
      copyText(store, store.address.href, "link");
    },
    export: () => store.setScreen({ dialog: "export" }),
    help: () => store.setScreen({ dialog: "help" }),
    switchTheme: () => {
      switchTheme();
      store.setScreen({ scheme: readScheme() });
    },
  };
}

/** A browser may deny a local file the clipboard. The text is then shown, so that the reader can copy it. */
export function copyText(store: Store, text: string, what: string): void {
  const clipboard = navigator.clipboard as Clipboard | undefined;
  const show = (): void => store.notify(`Could not copy the ${what}: ${text}`);
  if (clipboard === undefined) show();
  else clipboard.writeText(text).then(() => store.notify(`Copied the ${what}.`), show);
}

function fitSelection(store: Store): void {
  const { event, cone, events } = store.run;
  if (event === undefined) {
    const span = store.run.findSpanOfMatches();
    return span && store.fit(span);
  }
  const related = [...(cone?.records ?? [])].flatMap((record) => events.ofRecord(record) ?? []);
  // A state lasts, but only its beginning is a cause or an effect.
  const ends = related.map(({ kind, time, until }) => (kind === "message" ? until : time));
  const times = [
    event.time,
    related.length > 1 ? event.time : event.until,
    ...related.map(({ time }) => time),
    ...ends,
  ];
  store.fit({ from: times.reduce((a, b) => Math.min(a, b)), to: times.reduce((a, b) => Math.max(a, b)) });
}

/** Goes to the next change of a state, of a variable with a lane, or of the faults; of two runs, to the next such difference. */
function stepState(store: Store, direction: Direction): void {
  if (store.diff !== undefined) return stepDifference(store, "events", direction);
  const { events } = store.run;
  const { entries } = events;
  const isStop = ({ kind, time, path = "" }: (typeof entries)[number]): boolean =>
    (kind === "state" || kind === "fault" || store.view.variableLanes.includes(path)) &&
    (time - store.cursor) * direction > 0;
  const place = direction > 0 ? entries.findIndex(isStop) : entries.findLastIndex(isStop);
  if (place >= 0) store.open(events.ofKey(~place));
}

function stepDifference(store: Store, kind: "events" | "all", direction: Direction): void {
  const lists = [[store.diff?.time ?? 0], ...store.runs.map(({ comparison }) => comparison?.marks[kind] ?? [])];
  const stops = lists.flatMap((times) => stepIn(times, store.cursor, direction) ?? []);
  if (stops.length > 0) store.goTo(direction > 0 ? Math.min(...stops) : Math.max(...stops));
}

/** Selects the next row of the list of events, also beyond the visible range. */
export function stepEvent(store: Store, direction: Direction): void {
  const { list, run, cursor } = store;
  if (store.diff !== undefined && run.result === undefined) return stepDifference(store, "all", direction);
  const selected = run.event === undefined || run.event.time !== cursor ? -1 : list.indexOf(run.event);
  const fromCursor = direction > 0 ? list.indexAfter(cursor - 1) : list.indexAfter(cursor) - 1;
  let index = selected >= 0 ? selected + direction : fromCursor;
  // The matches of a filter are a ring.
  if (run.result !== undefined) index = (index + list.length) % list.length;
  if (index >= 0 && index < list.length) store.open(run.events.ofKey(list.keyAt(index)));
}

function stepFailure(store: Store, direction: Direction): void {
  const { model, events } = store.run;
  const stop = nextFinding(model, store.cursor, direction);
  const finding = model.findings.findIndex(({ time, record }) => time === stop?.time && record === stop.record);
  if (finding >= 0) store.open(events.ofKey(events.keyOfFinding(finding)));
}

/** The last step that `stepCause` went to, which may be an arrival that the timeline shows as its message. */
let lastCause = { record: -1, opens: -1 };

function stepCause(store: Store): void {
  const { model, event, cone, events, reaction } = store.run;
  const selected = event?.record ?? -1;
  const earlier = reaction?.steps.findLast(({ record }) => record < selected);
  if (earlier !== undefined) return store.openRecord(earlier.record, earlier.time);
  const place = findStep(store);
  if (place >= 0) {
    const step = model.story[place - 1];
    if (step !== undefined) store.openStep(step);
    return store.notify(step === undefined ? "This is the first step." : `${step.number}  ${step.text}`);
  }
  const stop = stepToCause(model, selected === lastCause.opens ? lastCause.record : selected, cone);
  if (stop === undefined) return store.notify(event === undefined ? "Select an event first." : "No cause is recorded.");
  lastCause = { record: stop.record, opens: events.resolve(stop.record) };
  store.openRecord(stop.record, stop.time);
  if (stop.says !== "") store.notify(stop.says);
}

/** The place of the selected event among the numbered steps of the main failure; −1 if it is none of them. */
function findStep({ run: { model, event, events }, cursor }: Store): number {
  if (event === undefined || model.hasAccountSteps !== true) return -1;
  if (event.kind === "violation")
    return event.place === model.failure?.finding ? model.story.findLastIndex(({ isBad }) => isBad) : -1;
  const places = [...model.story.entries()].filter(([, step]) => {
    const own = events.ofStep(step);
    return own !== undefined && own.key === event.key && own.record === event.record;
  });
  // Two steps may open the two ends of one message.
  return (places.find(([, { time }]) => time === cursor) ?? places[0])?.[0] ?? -1;
}
