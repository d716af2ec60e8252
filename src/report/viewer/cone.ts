import { formatSeconds } from "../../text/units.ts";
import type { ReportModel } from "../model/model.ts";
import { firstAfter } from "../model/state-at.ts";
import { THE_WORLD } from "../words.ts";
import { placeOfRecord } from "./message-index.ts";

/** Messages looked at for effects; those further on are another story. */
const SCAN_MAX = 60_000;
const BACK_MAX = 200;

/** Causes and effects of a record, as far as records name their causes. */
export interface Cone {
  readonly records: ReadonlySet<number>;
  /** Rows of its messages, in order of sending. */
  readonly rows: readonly number[];
}

/**
 * Walks from a record back along causes, and forward through the messages sent while handling what it led to.
 *
 * @param to  Effects later than this are left out.
 */
export function coneOf(model: ReportModel, record: number, to: number): Cone {
  const { messages } = model;
  const records = new Set<number>();
  const rows = new Set<number>();
  const take = (id: number): void => {
    records.add(id);
    // Copies of one message share its sending.
    for (let row = placeOfRecord(messages.record, id); row >= 0 && messages.record[row] === id; row++) rows.add(row);
  };
  let id = record;
  for (let hops = 0; id >= 0 && hops < BACK_MAX; hops++) {
    take(id);
    id = causeOf(model, id);
  }
  const led = new Set([record]);
  const first = firstAfter(messages.record, record);
  const end = Math.min(messages.record.length, first + SCAN_MAX);
  for (let row = first; row < end && (messages.sent[row] as number) <= to; row++) {
    if (!led.has(messages.cause[row] as number)) continue;
    led.add(messages.record[row] as number);
    take(messages.record[row] as number);
  }
  for (const lane of model.nodes)
    for (const { bands } of lane.states)
      for (const band of bands) if (band.from <= to && led.has(band.cause)) records.add(band.record);
  const { points } = model;
  for (
    let place = firstAfter(points.record, record);
    place < points.at.length && (points.at[place] as number) <= to;
    place++
  )
    if (led.has(points.cause[place] as number)) records.add(points.record[place] as number);
  for (const { operations } of model.clients) {
    const { call, record: calls, cause } = operations;
    for (let place = 0; place < call.length && (call[place] as number) <= to; place++)
      if (led.has(cause[place] as number)) records.add(calls[place] as number);
  }
  return { records, rows: [...rows].sort((a, b) => a - b) };
}

/** The record that a message, a state or a point came from; −1 for none. */
export function causeOf(model: ReportModel, record: number): number {
  const row = placeOfRecord(model.messages.record, record);
  if (row >= 0) return model.messages.cause[row] as number;
  const point = placeOfRecord(model.points.record, record);
  if (point >= 0) return model.points.cause[point] as number;
  for (const lane of model.nodes)
    for (const { bands } of lane.states) for (const band of bands) if (band.record === record) return band.cause;
  return model.cited.find((cited) => cited.record === record)?.cause ?? -1;
}

/** The row of a message, or of the message that caused another record; −1 for none. */
export function findMainRow(model: ReportModel, record: number): number {
  if (record < 0) return -1;
  const row = placeOfRecord(model.messages.record, record);
  return row >= 0 ? row : placeOfRecord(model.messages.record, causeOf(model, record));
}

/** When and where a record is, for a link to it; `undefined` for one that the page does not show. */
export function timeOfRecord(model: ReportModel, record: number): number | undefined {
  const row = placeOfRecord(model.messages.record, record);
  if (row >= 0) return model.messages.sent[row];
  const point = placeOfRecord(model.points.record, record);
  if (point >= 0) return model.points.at[point];
  for (const lane of model.nodes)
    for (const { bands } of lane.states) for (const band of bands) if (band.record === record) return band.from;
  for (const { operations } of model.clients) {
    const place = placeOfRecord(operations.record, record);
    if (place >= 0) return operations.call[place];
  }
  return model.cited.find((cited) => cited.record === record)?.time;
}

/** A record to go to, and what to say of it; `""` for nothing. */
export interface Stop {
  readonly time: number;
  readonly record: number;
  readonly says: string;
}

/** The next finding after a moment, or the one before it; around the ends of the run. */
export function nextFinding(model: ReportModel, at: number, direction: 1 | -1): Stop | undefined {
  const findings = [...model.findings].sort((a, b) => a.time - b.time);
  const next =
    direction > 0
      ? (findings.find(({ time }) => time > at) ?? findings[0])
      : (findings.findLast(({ time }) => time < at) ?? findings[findings.length - 1]);
  return next === undefined ? undefined : { time: next.time, record: next.record, says: "" };
}

/** From a finding's record to the step before it on its way, and so on back to the fault; of others to what caused them. */
export function stepToCause(model: ReportModel, record: number, cone: Cone | undefined): Stop | undefined {
  for (const { why } of model.findings) {
    const steps = why?.steps ?? [];
    const place = steps.findIndex((step) => step.record === record);
    const before = steps[place - 1];
    if (place < 1 || before === undefined) continue;
    const { node, text, because } = before;
    const says = `${formatSeconds(before.time)}  ${node === "" ? THE_WORLD : node} ${text}: ${because}`;
    return { time: before.time, record: before.record, says };
  }
  const causes = cone === undefined ? [] : [...cone.records].filter((candidate) => candidate < record);
  const last = causes.reduce((a, b) => Math.max(a, b), -1);
  const time = timeOfRecord(model, last);
  return time === undefined ? undefined : { time, record: last, says: "" };
}

/** The record that a click or a link chose, and its causes and effects. */
export class Selection {
  readonly #model: ReportModel;
  #chosen = -1;
  #cone: { readonly record: number; readonly to: number; readonly cone: Cone } | undefined;

  constructor(model: ReportModel) {
    this.#model = model;
  }

  /** The chosen record, −1 for none. */
  get record(): number {
    return this.#chosen;
  }

  choose(record: number): void {
    this.#chosen = record;
    this.#cone = undefined;
  }

  /** Causes and effects of a record up to a moment; `undefined` for no record. */
  coneOf(record: number, to: number): Cone | undefined {
    if (record < 0) return undefined;
    if (this.#cone?.record !== record || this.#cone.to !== to)
      this.#cone = { record, to, cone: coneOf(this.#model, record, to) };
    return this.#cone.cone;
  }
}
