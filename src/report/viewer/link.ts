// The view as the part of an address behind `#`, such as `#t=10642000&z=9700000-11200000&sel=e812&tab=requests`.
//
// Each field of the view has one parameter. Those with the value at which the page opens are left out.
import { parseTime } from "../../text/units.ts";
import { EVENT_GROUPS, type EventLink } from "./run-events.ts";
import { AXES, PANES, TABS, type ViewState } from "./view-state.ts";

export type Field = keyof ViewState;

interface Codec<Value> {
  readonly write: (value: Value) => string;
  /** `undefined` for an invalid text. */
  readonly read: (text: string) => Value | undefined;
}

const TEXT: Codec<string> = {
  // Half of a surrogate pair cannot be encoded.
  write: (text) => encodeURIComponent(text.replace(/\p{Surrogate}/gu, "\ufffd")),
  read: (text) => {
    try {
      return decodeURIComponent(text);
    } catch {
      return undefined;
    }
  },
};

const INTEGER: Codec<number> = {
  write: String,
  read: (text) => (/^-?\d{1,16}$/.test(text) ? Number(text) : undefined),
};

/** Microseconds. A reader may also write `12.345s` or `500ms`. */
const TIME: Codec<number> = {
  write: (time) => String(Math.max(0, Math.round(time))),
  read: (text) => INTEGER.read(text) ?? parseTime(text),
};

function oneOf<Value extends string>(values: readonly Value[]): Codec<Value> {
  return { write: (value) => value, read: (text) => values.find((value) => value === text) };
}

/** @param values  Each value by its word. */
function named<Value>(values: Readonly<Record<string, Value>>): Codec<Value> {
  return {
    write: (value) => Object.keys(values).find((word) => values[word] === value) ?? "",
    read: (text) => (Object.hasOwn(values, text) ? values[text] : undefined),
  };
}

function listOf<Item>(item: Codec<Item>, separator = ","): Codec<readonly Item[]> {
  return {
    write: (items) => items.map(item.write).join(separator),
    read: (text) => (text === "" ? [] : text.split(separator).flatMap((part) => item.read(part) ?? [])),
  };
}

const TIMES = listOf(TIME, "-");

const RANGE: Codec<ViewState["range"]> = {
  write: ({ from, to }) => TIMES.write([from, to]),
  read: (text) => {
    const [from = 0, to = 0] = TIMES.read(text) ?? [];
    return to > from ? { from, to } : undefined;
  },
};

const RULER: Codec<NonNullable<ViewState["ruler"]>> = {
  write: ([anchor, end]) => TIMES.write(end === undefined ? [anchor] : [anchor, end]),
  read: (text) => {
    const [anchor, end] = TIMES.read(text) ?? [];
    if (anchor === undefined) return undefined;
    return end === undefined ? [anchor] : [anchor, end];
  },
};

const EVENT_LETTER = named<EventLink["by"]>({ e: "record", n: "entry", c: "sentence" });

const EVENT: Codec<EventLink> = {
  write: ({ by, index }) => `${EVENT_LETTER.write(by)}${index}`,
  read: (text) => {
    const by = EVENT_LETTER.read(text.charAt(0));
    return by !== undefined && /^.\d{1,10}$/.test(text) ? { by, index: Number(text.slice(1)) } : undefined;
  },
};

type Parameter = Exclude<Field, "page">;

/** In the order of an address. A field that is missing here is a type error. */
const PARAMETERS: {
  readonly [Name in Parameter]: readonly [name: string, codec: Codec<NonNullable<ViewState[Name]>>];
} = {
  cursor: ["t", TIME],
  range: ["z", RANGE],
  selection: ["sel", EVENT],
  query: ["f", TEXT],
  axis: ["x", oneOf(AXES)],
  activeRun: ["in", named({ a: 0, b: 1 })],
  showsHeartbeats: ["heartbeats", named({ on: true, off: false })],
  hiddenGroups: ["hide", listOf(oneOf(EVENT_GROUPS))],
  hiddenMatches: ["hide-found", listOf(oneOf(EVENT_GROUPS))],
  tab: ["tab", oneOf(TABS)],
  pane: ["pane", oneOf(PANES)],
  request: ["request", INTEGER],
  span: ["step", INTEGER],
  requestQuery: ["request-filter", TEXT],
  requestGroup: ["request-group", INTEGER],
  variableQuery: ["variable-filter", TEXT],
  showsOnlyDifferences: ["differences", named({ only: true, all: false })],
  variable: ["variable", TEXT],
  variableLanes: ["variable-lanes", listOf(TEXT)],
  ruler: ["measure", RULER],
  showsAllNodes: ["nodes", named({ all: true, key: false })],
  pinnedNodes: ["pin", listOf(TEXT)],
  openNodes: ["open", listOf(TEXT)],
  differenceMark: ["mark", TEXT],
  differenceGroup: ["group", TEXT],
};
const FIELDS = Object.keys(PARAMETERS) as Parameter[];

/** Words in place of parameters. The summary links to these, and the pages of earlier releases had them as sections. */
const SECTIONS: Readonly<Record<string, Partial<ViewState>>> = {
  summary: { page: "summary" },
  requests: { page: "timeline", tab: "requests", pane: "events" },
  variables: { page: "timeline", tab: "variables", pane: "events" },
  ...Object.fromEntries(["timeline", "main", "state", "search", "logs"].map((word) => [word, { page: "timeline" }])),
};

function writeField<Name extends Parameter>(view: Pick<ViewState, Name>, field: Name): string | undefined {
  const value: ViewState[Name] = view[field];
  return value === undefined ? undefined : PARAMETERS[field][1].write(value);
}

/** The fields in which the addresses of two views differ. */
export function listChangedFields(a: ViewState, b: ViewState): Field[] {
  const changed = FIELDS.filter((field) => a[field] !== b[field] && writeField(a, field) !== writeField(b, field));
  return a.page === b.page ? changed : ["page", ...changed];
}

/** @param first  The view at which the page opens. */
export function formatLink(view: ViewState, first: ViewState): string {
  const stated = new Set<Field>(["cursor", "range", ...listChangedFields(first, view)]);
  const parts = FIELDS.filter((field) => stated.has(field)).map(
    (field) => `${PARAMETERS[field][0]}=${writeField(view, field) ?? ""}`,
  );
  return `#${view.page === "summary" ? "summary&" : ""}${parts.join("&")}`;
}

/** What an address says about the view. Invalid parts are left out. Any parameter opens the timeline, unless `summary` stands first. */
export function parseLink(hash: string): Partial<ViewState> & Pick<ViewState, "page"> {
  const parts = hash.replace(/^#/, "").split("&");
  const given = FIELDS.flatMap((field) => {
    const [name, codec] = PARAMETERS[field];
    const text = parts.find((part) => part.startsWith(`${name}=`))?.slice(name.length + 1);
    return text === undefined ? [] : [[field, codec.read(text)] as const];
  });
  const [word = ""] = parts;
  return {
    page: given.length > 0 ? "timeline" : "summary",
    ...(Object.hasOwn(SECTIONS, word) && SECTIONS[word]),
    ...Object.fromEntries(given.filter(([, value]) => value !== undefined)),
  };
}
