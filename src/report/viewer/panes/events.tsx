// The list of events: those of the visible range, or the matches of the filter in the whole run.
import type { JSX, TargetedEvent, TargetedKeyboardEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { formatSeconds } from "../../../text/units.ts";
import { visibleText } from "../../../text/visible-text.ts";
import { formatCount, shorten } from "../../../text/words.ts";
import { stepEvent } from "../actions.ts";
import { SAME_MARK } from "../diff-words.ts";
import { measureText } from "../measure-text.ts";
import { listShownFields, type Body } from "../run-details.ts";
import type { EventGroup, RunEvent } from "../run-events.ts";
import type { RunView } from "../run-view.ts";
import type { Store } from "../store.ts";
import { toggleItem } from "../view-state.ts";
import { Choice, Icon, Line, px, Time, useSize, Who, measureWho, type PaneProps } from "./parts.tsx";
import { VirtualList, type ListRow } from "./virtual-list.tsx";

const FILTER_TEXT_SIZE = 13;
/** The browser keeps this room in a search field, px. */
const CLEAR_BUTTON_WIDTH = 18;
const GROUP_NAMES: Readonly<Record<EventGroup, string>> = {
  message: "Messages",
  state: "States",
  variable: "Variables",
  call: "Calls",
  fault: "Faults",
  log: "Logs",
  point: "Program events",
};

/** Browsers limit the height of an element, so a longer list is cut around the cursor. */
const ROWS_MAX = 200_000;
const TYPING_PAUSE_MS = 120;

export function EventsPane({ store }: PaneProps): JSX.Element {
  const { run, list, window, cursor, view } = store;
  const { result, event } = run;
  const start = result === undefined ? list.indexAfter(window.from - 1) : 0;
  const end = result === undefined ? list.indexAfter(window.to) : list.length;
  const selected = event === undefined ? -1 : list.indexOf(event);
  const anchor = selected >= 0 && event?.time === cursor ? selected : list.indexAfter(cursor - 1);
  const first = Math.max(start, Math.min(end - ROWS_MAX, anchor - ROWS_MAX / 2));
  const count = Math.min(ROWS_MAX, end - first);
  const setting = result === undefined ? "hiddenGroups" : "hiddenMatches";
  const toggle = (group: EventGroup): void => store.set({ [setting]: toggleItem(view[setting], group) });
  return (
    <section
      id="events"
      class="lower"
      aria-label="Events"
      style={{ "--who": px(measureWho(run.model)), "--time": `${formatSeconds(store.endTime).length}ch` }}
    >
      <div class="bar">
        <ListTabs store={store} />
        <span id="found-count" class="dim" role="status">
          {result === undefined ? `${formatCount(end - start)} in view` : `${formatCount(result.count)} found`}
        </span>
        <FilterField store={store} />
        {run.countGroups(store.messageSet, window).map(([group, members]) => (
          <label key={group} class="check">
            <input type="checkbox" checked={!view[setting].includes(group)} onChange={() => toggle(group)} />
            {GROUP_NAMES[group]} <span class="dim roomy">{formatCount(members)}</span>
          </label>
        ))}
      </div>
      {count === 0 ? (
        <p id="found-note" class="empty" role="status">
          {explainEmpty(store)}
        </p>
      ) : (
        <VirtualList
          id="event-rows"
          label="Events"
          count={count}
          selected={selected >= first && selected < first + count ? selected - first : -1}
          anchor={Math.max(0, Math.min(count - 1, anchor - first))}
          row={(index) => describeRow(run, run.events.ofKey(list.keyAt(first + index)))}
          onChoose={(index) => store.open(run.events.ofKey(list.keyAt(first + index)))}
        />
      )}
      <Omitted store={store} cut={end - start - count} />
    </section>
  );
}

/** The heading of the lower pane: a switch between events and requests, or between two runs. */
export function ListTabs({ store }: { readonly store: Store }): JSX.Element {
  const { requests, runs, view } = store;
  if (runs.length > 1) {
    const options = runs.map(
      ({ result }, index) =>
        [index, `${index === 0 ? "A" : "B"}${result ? ` (${formatCount(result.count)})` : ""}`] as const,
    );
    return (
      <Choice
        id="runs"
        label="Run"
        value={view.activeRun}
        options={options}
        onChoose={(activeRun) => store.showRun(activeRun)}
      />
    );
  }
  const options = [
    ["events", "Events"] as const,
    ...((requests?.table.requests.first.length ?? 0) > 0 ? [["requests", "Requests"] as const] : []),
    ...(store.run.model.variables === undefined ? [] : [["variables", "Variables"] as const]),
  ];
  if (options.length === 1) return <h2 class="desktop">Events</h2>;
  return (
    <Choice id="list-tabs" label="List" value={view.tab} options={options} onChoose={(tab) => store.set({ tab })} />
  );
}

/** As many examples as fit in a width. */
function suggestFilters(node: string, width: number): string {
  const examples = ["text", "field:value", `node:${shorten(node, 12)}`, "dropped"];
  const texts = examples.map((_, last) => `Filter: ${examples.slice(0, last + 1).join(", ")}`);
  return texts.findLast((text) => measureText(text, 400, FILTER_TEXT_SIZE) + CLEAR_BUTTON_WIDTH <= width) ?? "Filter";
}

function FilterField({ store }: { readonly store: Store }): JSX.Element {
  /** What the reader has typed since the last search. */
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const timer = useRef(0);
  const input = useRef<HTMLInputElement>(null);
  const { width } = useSize(input);
  useEffect(() => () => clearTimeout(timer.current), []);
  const apply = (query: string): void => {
    clearTimeout(timer.current);
    setTyped(undefined);
    if (query !== store.view.query) store.set({ query });
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLInputElement>): void => {
    if (!["Enter", "ArrowDown", "ArrowUp", "Escape"].includes(event.key)) return;
    event.preventDefault();
    apply(event.currentTarget.value);
    if (event.key === "Escape") return event.currentTarget.blur();
    const withMatches = store.runs.findIndex(({ result }) => result !== undefined && result.count > 0);
    if (store.run.result?.count === 0 && withMatches >= 0) store.showRun(withMatches);
    stepEvent(store, event.key === "ArrowUp" || event.shiftKey ? -1 : 1);
  };
  const onInput = ({ currentTarget: { value } }: TargetedEvent<HTMLInputElement>): void => {
    setTyped(value);
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => apply(value), TYPING_PAUSE_MS);
  };
  return (
    <label class="field">
      <Icon name="find" />
      <input
        id="query"
        ref={input}
        type="search"
        autocomplete="off"
        spellcheck={false}
        aria-label="Filter the events"
        aria-invalid={store.runs.every(({ result }) => (result?.problem ?? "") !== "")}
        placeholder={suggestFilters(store.run.model.names[0] ?? "n1", width)}
        value={typed ?? store.view.query}
        onInput={onInput}
        onKeyDown={onKeyDown}
      />
    </label>
  );
}

function explainEmpty({ run: { result }, view: { query } }: Store): string {
  if (result === undefined) return "No events in this range. Zoom out, or tick more kinds of events.";
  if (result.problem !== "") return result.problem;
  if (result.count > 0) return "All matches are of kinds that are not ticked.";
  return `No events match ${shorten(query.trim(), 120)}. ${result.note}`.trim();
}

/** Says what the list, or the page, has no room for. */
function Omitted({ store, cut }: { readonly store: Store; readonly cut: number }): JSX.Element | null {
  const { result, details } = store.run;
  const notes = [
    cut > 0 && result === undefined && `Zoom in to see ${formatCount(cut)} more events.`,
    cut > 0 &&
      result !== undefined &&
      `The list has the matches around the cursor. Move it to see ${formatCount(cut)} more.`,
    result !== undefined &&
      details !== undefined &&
      details.omitted > 0 &&
      `${formatCount(details.omitted)} message bodies are not in this page, and were not searched.`,
  ].filter((note) => note !== false);
  return notes.length === 0 ? null : (
    <p id="unlisted" class="omitted">
      {notes.join(" ")}
    </p>
  );
}

function describeRow(run: RunView, event: RunEvent): ListRow {
  const { kind, time, title, text, end, record, isDropped } = event;
  const body = text === "" ? run.details?.bodyOf(record) : undefined;
  const mark = run.comparison?.words.head(event);
  const hasMark =
    mark !== undefined &&
    mark !== SAME_MARK &&
    (run.result !== undefined || (kind !== "fault" && kind !== "violation"));
  return {
    class: `event ${kind}`,
    cells: (
      <>
        <Time at={time} />
        <Who model={run.model} event={event} />
        <Icon name={kind === "violation" ? "failed" : isDropped === true ? "dropped" : kind} />
        <Line text={title} class={text === "" && body === undefined ? "spread" : ""} />
        {body !== undefined && <Fields body={body} />}
        {text !== "" && <Line class="mono content" text={text} />}
        <span class={isDropped === true ? "end by-fault" : "end dim"}>
          {[end, run.result?.describeRelation(event), hasMark && mark].filter(Boolean).join(" · ")}
        </span>
      </>
    ),
  };
}

function Fields({ body }: { readonly body: Body }): JSX.Element {
  return (
    <span class="one-line mono content">
      {listShownFields(body).map(([name, text]) => (
        <span class="pair">
          <span class="dim">{visibleText(name)}:</span> {visibleText(text)}{" "}
        </span>
      ))}
    </span>
  );
}
