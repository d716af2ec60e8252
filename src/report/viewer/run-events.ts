// The events of a run in one shape, for the list, its filter and the inspector.
//
// An event has a *key*. That of a message is its row, from 0. All other events are in one table in order of time, and have the keys
// −1, −2 and so on. Events are made on demand, since a run may have millions.
import { formatSeconds } from "../../text/units.ts";
import type { SourceLine } from "../../trace/origins.ts";
import { findChangeAt, formatValue, type VariableChange } from "../../trace/variables.ts";
import type { Band, ProcessSpan, ReportModel, Variables } from "../model/model.ts";
import { findSentence } from "../model/state-at.ts";
import { splitKey } from "../model/state-looks.ts";
import { formatTook } from "../requests/request-table.ts";
import { formatPlace, THE_LIVE_WORLD, THE_WORLD } from "../words.ts";
import { describeCallEnd, describeFate, describeOddity, nameMessage } from "./event-text.ts";
import { isLogText } from "./log-lines.ts";
import { placeOfRecord } from "./message-index.ts";

export const EVENT_GROUPS = ["message", "state", "variable", "call", "fault", "log", "point"] as const;
export type EventGroup = (typeof EVENT_GROUPS)[number];
export const EVENT_KINDS = [...EVENT_GROUPS, "code", "violation"] as const;
export type EventKind = (typeof EVENT_KINDS)[number];

export interface RunEvent {
  /** `undefined` for a record that only the summary cites. */
  readonly key: number | undefined;
  readonly kind: EventKind;
  readonly time: number;
  /** Its end, or its time if it has no length. */
  readonly until: number;
  /** −1 for none, as for the change of a variable. */
  readonly record: number;
  /** Index in the names of the model; −1 for none. */
  readonly lane: number;
  readonly who: string;
  readonly title: string;
  /** Its content, where that is no body. */
  readonly text: string;
  /** How it ended. */
  readonly end: string;
  readonly isDropped?: boolean;
  /** Of a fault, a violation or a step of the code: its index among the faults, the findings or the sentences of the model. */
  readonly place?: number;
  /** Of the change of a variable. */
  readonly path?: string;
  /** Of such a change, and of a step of the code. */
  readonly line?: (SourceLine & { readonly code?: string }) | undefined;
}

/**
 * An event by its record in the trace. One without a record of its own, such as a failure, has its index among the run's entries.
 * The summary does not know those, and names a step of the code by its index among the sentences of the model.
 */
export interface EventLink {
  readonly by: "record" | "entry" | "sentence";
  readonly index: number;
}

interface Entry {
  readonly kind: RunEvent["kind"];
  readonly time: number;
  /** Its own, or else the last one before it. */
  readonly record: number;
  readonly lane: number;
  /** Index among the points, the faults, the findings, the sentences, the changes of its variable or the calls of its lane. */
  readonly place: number;
  readonly state?: { readonly key: string; readonly band: Band | ProcessSpan };
  readonly path?: string;
}

/** False for the kinds that happen between two records. */
export function hasOwnRecord({ kind }: Pick<Entry, "kind">): boolean {
  return kind !== "variable" && kind !== "code";
}

export class RunEvents {
  readonly #model: ReportModel;
  #entries: readonly Entry[] | undefined;
  #byRecord: Map<number, number> | undefined;

  constructor(model: ReportModel) {
    this.#model = model;
  }

  /** Everything but messages, in order of time. */
  get entries(): readonly Pick<Entry, "kind" | "time" | "record" | "lane" | "path">[] {
    return (this.#entries ??= listEntries(this.#model));
  }

  /** The record by which the timeline knows a record that a link names. */
  resolve(record: number): number {
    return this.#model.cited.find((cited) => cited.record === record)?.opens ?? record;
  }

  ofRecord(record: number): RunEvent | undefined {
    if (record < 0) return undefined;
    const row = placeOfRecord(this.#model.messages.record, record);
    const key = row >= 0 ? row : this.#findKey(record);
    if (key !== undefined) return this.ofKey(key);
    const cited = this.#model.cited.find((one) => one.record === record);
    if (cited === undefined) return undefined;
    const { time, node, text } = cited;
    const lane = this.#model.names.indexOf(node);
    return {
      key,
      kind: "point",
      time,
      until: time,
      record,
      lane,
      who: node || (this.#model.isLive ? THE_LIVE_WORLD : THE_WORLD),
      title: text,
      text: "",
      end: "",
    };
  }

  ofLink({ by, index }: EventLink): RunEvent | undefined {
    if (by === "record") return this.ofRecord(this.resolve(index));
    if (by === "sentence") return this.#find(({ kind, place }) => kind === "code" && place === index);
    return index < this.entries.length ? this.ofKey(~index) : undefined;
  }

  /** The change that a node's variable had at a moment. */
  ofChange({
    path,
    lane,
    time,
  }: {
    readonly path: string;
    readonly lane: number;
    readonly time: number;
  }): RunEvent | undefined {
    return this.#find((entry) => entry.path === path && entry.lane === lane && entry.time === time);
  }

  /** The event of a sentence of the summary. */
  ofStep(step: { readonly record: number; readonly text: string }): RunEvent | undefined {
    const index = findSentence(this.#model, step);
    return this.ofLink(index < 0 ? { by: "record", index: step.record } : { by: "sentence", index });
  }

  #find(isWanted: (entry: Entry) => boolean): RunEvent | undefined {
    const place = (this.entries as readonly Entry[]).findLastIndex(isWanted);
    return place < 0 ? undefined : this.ofKey(~place);
  }

  /** By its record, unless that leads to another event. */
  linkTo({ key, record }: RunEvent): EventLink {
    const isFound = key === undefined || key >= 0 || this.ofRecord(this.resolve(record))?.key === key;
    return isFound ? { by: "record", index: record } : { by: "entry", index: ~key };
  }

  keyOfFinding(finding: number): number {
    return ~(this.entries as readonly Entry[]).findIndex(
      ({ kind, place }) => kind === "violation" && place === finding,
    );
  }

  ofKey(key: number): RunEvent {
    if (key >= 0) return describeMessage(this.#model, key);
    const entry = this.entries[~key] as Entry;
    const { kind, time, lane } = entry;
    const record = hasOwnRecord(entry) ? entry.record : -1;
    const base = { key, kind, time, until: time, record, lane, who: this.#model.names[lane] ?? "", text: "", end: "" };
    return { ...base, ...describeEntry(this.#model, entry) };
  }

  #findKey(record: number): number | undefined {
    if (this.#byRecord === undefined) {
      const keys = (this.#byRecord = new Map<number, number>());
      this.entries.forEach((entry, place) => {
        if (entry.kind !== "violation" && hasOwnRecord(entry)) keys.set(entry.record, ~place);
      });
    }
    return this.#byRecord.get(record);
  }
}

function listEntries(model: ReportModel): Entry[] {
  const { names, nodes, clients, points, faults, findings, variables, sentences = [] } = model;
  const entries: Entry[] = [];
  nodes.forEach(({ states, process }, lane) => {
    for (const { key, bands } of [...states, { key: "process", bands: process }])
      for (const band of bands)
        entries.push({ kind: "state", time: band.from, record: band.record, lane, place: 0, state: { key, band } });
  });
  clients.forEach(({ operations: { call, record } }, client) => {
    const lane = nodes.length + client;
    for (let place = 0; place < call.length; place++)
      entries.push({ kind: "call", time: call[place] as number, record: record[place] as number, lane, place });
  });
  const kinds = points.texts.map((text) => (isLogText(text) ? "log" : "point"));
  for (let place = 0; place < points.at.length; place++) {
    const kind = kinds[points.words[place] as number] ?? "point";
    const lane = points.node[place] as number;
    entries.push({ kind, time: points.at[place] as number, record: points.record[place] as number, lane, place });
  }
  faults.forEach(({ from, record }, place) => entries.push({ kind: "fault", time: from, record, lane: -1, place }));
  findings.forEach(({ time, record, nodes: [lane = -1] }, place) =>
    entries.push({ kind: "violation", time, record, lane, place }),
  );
  sentences.forEach(({ time, record, node }, place) =>
    entries.push({ kind: "code", time, record, lane: names.indexOf(node), place }),
  );
  for (const [path, changes] of Object.entries(variables?.log.paths ?? {}))
    changes.forEach(({ time, record, node }, place) =>
      entries.push({ kind: "variable", time, record, lane: names.indexOf(node), place, path }),
    );
  return entries.sort((a, b) => a.time - b.time || a.record - b.record);
}

function describeMessage(model: ReportModel, row: number): RunEvent {
  const { messages, names } = model;
  const time = messages.sent[row] as number;
  const took = messages.took[row] as number;
  const fate = messages.fate[row] as number;
  const lane = messages.from[row] as number;
  return {
    key: row,
    kind: "message",
    time,
    until: time + took,
    record: messages.record[row] as number,
    lane,
    who: `${names[lane] ?? ""} → ${names[messages.to[row] as number] ?? ""}`,
    title: nameMessage(model, row),
    text: "",
    end: describeFate(model, row) + describeOddity(model, row),
    isDropped: fate >= 0,
  };
}

function describeChange({ log }: Variables, path: string, place: number): Partial<RunEvent> & { title: string } {
  const changes = log.paths[path] ?? [];
  const { node, time, value, line: index = -1 } = changes[place] as VariableChange;
  const before = findChangeAt(log, { path, node, time: time - 1 });
  const line = log.lines[index];
  const end = [before && `was ${formatValue(before.value)}`, line && formatPlace(line)].filter(Boolean).join(" · ");
  return { title: `${path}=${formatValue(value)}`, end, path, line };
}

function describeEntry(
  model: ReportModel,
  { kind, time, lane, place, state, path }: Entry,
): Partial<RunEvent> & { title: string } {
  if (path !== undefined && model.variables !== undefined) return describeChange(model.variables, path, place);
  const sentence = model.sentences?.[place];
  if (kind === "code" && sentence !== undefined) {
    const { text, place: line } = sentence;
    return { title: text, end: line === undefined ? "" : formatPlace(line), place, line };
  }
  if (state !== undefined) {
    const { kind: name, instance } = splitKey(state.key);
    const { to, words } = state.band;
    const end = to >= model.endTime ? "to the end" : `for ${formatTook(to - time)}`;
    return { title: `${`${name} ${instance}`.trim()}: ${words}`, until: to, end };
  }
  const operations = model.clients[lane - model.nodes.length]?.operations;
  if (kind === "call" && operations !== undefined) {
    const until = operations.end[place] as number;
    const end = `${describeCallEnd(operations, place)}, ${formatTook(until - time)}`;
    return { title: model.operationWords[operations.words[place] as number] ?? "", until, end };
  }
  const fault = model.faults[place];
  if (kind === "fault" && fault !== undefined) {
    const end = fault.isOpen ? "to the end" : fault.to === time ? "" : `until ${formatSeconds(fault.to)}`;
    const title = fault.id === fault.kind ? fault.kind : `${fault.kind} (${fault.id})`;
    return { who: "fault", title, text: fault.target, until: fault.to, end, place };
  }
  const finding = model.findings[place];
  if (kind === "violation" && finding !== undefined) {
    const who = finding.nodes.map((node) => model.names[node] ?? "").join(", ");
    return { who, title: "Rule failed", text: `${finding.checker}: ${finding.title}`, place };
  }
  const text = model.points.texts[model.points.words[place] as number] ?? "";
  const [title = ""] = text.split(" ", 1);
  return { title, text: text.slice(title.length + 1) };
}
