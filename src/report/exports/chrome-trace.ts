import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { buildModel } from "../model/build-model.ts";
import type { NodeLane, ReportModel } from "../model/model.ts";
import type { ExportFormat, ExportSlice } from "./export-format.ts";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";

/**
 * Trace events for Chrome and Perfetto. Each node and client is a process, each state a thread. States, calls, faults
 * and messages are slices, with arrows from sending to receipt. Points and violations are instants, and wrong clocks
 * are counters.
 *
 * Messages, calls and faults can overlap on one track, so they are asynchronous slices. The viewers omit overlapping
 * complete slices.
 *
 * Source: "Trace Event Format", https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU.
 */
export const chromeTrace: ExportFormat = {
  name: "chrome-trace",
  extension: "trace.json",
  about: "trace events, for Perfetto and Chrome",
  pieces: (result, trace, slice) => file(buildModel(result, trace), trace, slice),
};

/** Faults and violations have a process of their own, above the others. */
const RUN_PID = 1;
const FIRST_PID = 2;
/** Threads of a node, from 1: its messages, its points, then a thread a state. */
const MESSAGES_TID = 1;
const POINTS_TID = 2;
const FIRST_STATE_TID = 3;

type Event = Readonly<Record<string, Plain>>;
/** Something of the run, from when until when, with its events. */
type Shown = readonly [from: Micros, to: Micros, ...events: Event[]];

function* file(model: ReportModel, trace: Trace, slice: ExportSlice): Iterable<string> {
  const about = { scenario: model.scenario, seed: model.seed, outcome: model.outcome, replay: model.replay };
  yield `{"displayTimeUnit":"ms","otherData":${JSON.stringify(about)},"traceEvents":[\n`;
  let comma = "";
  for (const [from, to, ...events] of everything(model, trace)) {
    if (to < slice.from || from > slice.to) continue;
    for (const event of events) {
      yield `${comma}${JSON.stringify(event)}`;
      comma = ",\n";
    }
  }
  yield "\n]}\n";
}

function* everything(model: ReportModel, trace: Trace): Iterable<Shown> {
  yield named(RUN_PID, "faults and violations", []);
  yield* faultsAndFindings(model);
  for (const [index, lane] of model.nodes.entries()) yield* nodeEvents(lane, FIRST_PID + index);
  for (const [index, { id, operations }] of model.clients.entries()) {
    const pid = FIRST_PID + model.nodes.length + index;
    yield named(pid, id, ["messages", "points"]);
    const { call, end, outcome, words, record } = operations;
    for (let i = 0; i < call.length; i++) {
      const args = { outcome: ["ok", "fail", "info", "never returned"][outcome[i] ?? 3] ?? "" };
      const place = { cat: "call", pid, id: record[i] ?? 0 };
      yield span(model.operationWords[words[i] ?? 0] ?? "", place, call[i] ?? 0, end[i] ?? 0, args);
    }
  }
  yield* messageEvents(model);
  yield* pointEvents(model, trace);
}

function* faultsAndFindings({ faults, findings }: ReportModel): Iterable<Shown> {
  for (const [id, { from, to, touched, ...fault }] of faults.entries())
    yield span(`${fault.id}: ${fault.words}`, { cat: "fault", pid: RUN_PID, id }, from, to, { touched });
  for (const { checker, message, time, rule, expected, observed, record } of findings) {
    const args = { rule, expected, observed, record };
    const place = { cat: "violation", ph: "i", s: "g", ts: time, pid: RUN_PID, tid: 0 };
    yield [time, time, { name: `${checker}: ${message}`, ...place, args }];
  }
}

function* nodeEvents(lane: NodeLane, pid: number): Iterable<Shown> {
  const name = lane.note === "" ? lane.id : `${lane.id} (${lane.note})`;
  yield named(pid, name, ["messages", "points", ...lane.states.map(({ key }) => key)]);
  for (const [index, { bands }] of lane.states.entries())
    for (const { from, to, value, words, record } of bands) {
      const place = { cat: "state", ph: "X", ts: from, dur: to - from, pid, tid: FIRST_STATE_TID + index };
      yield [from, to, { name: words === "" ? value : words, ...place, args: { value, record } }];
    }
  for (const [id, { words, from, to, after }] of lane.process.entries())
    yield span(words, { cat: "process", pid, id }, from, to, { after });
  const { at, value } = lane.clock;
  for (let i = 0; i < at.length; i++) {
    const ts = at[i] ?? 0;
    yield [
      ts,
      ts,
      { name: "clock offset, ms", cat: "clock", ph: "C", ts, pid, args: { offset: (value[i] ?? 0) / 1000 } },
    ];
  }
}

function* messageEvents(model: ReportModel): Iterable<Shown> {
  const { sent, took, from, to, type, fate, record } = model.messages;
  for (let id = 0; id < sent.length; id++) {
    const start = sent[id] ?? 0;
    const end = start + (took[id] ?? 0);
    const name = model.messageTypes[type[id] ?? 0]?.name ?? "";
    const sender = { pid: FIRST_PID + (from[id] ?? 0), tid: MESSAGES_TID };
    const receiver = { pid: FIRST_PID + (to[id] ?? 0), tid: MESSAGES_TID };
    const how = fate[id] ?? -1;
    const lost = how === -2 ? "in flight at the end" : (model.dropCauses[how]?.words ?? "lost");
    const args = {
      to: model.names[to[id] ?? 0] ?? "",
      ended: how === -1 ? "delivered" : lost,
      record: record[id] ?? 0,
    };
    const place = { cat: "message", pid: sender.pid, id };
    yield span(how === -1 ? name : `${name} ✕`, place, start, end, args);
    if (how !== -1) continue;
    // An arrow needs a slice at either end; one of a microsecond overlaps no other in part.
    const slice = { cat: "arrow", ph: "X", dur: 1, args };
    yield [
      start,
      end,
      { name: `send ${name}`, ...slice, ts: start, ...sender },
      { name, cat: "arrow", ph: "s", id, ts: start, ...sender },
      { name: `receive ${name}`, ...slice, ts: end, ...receiver },
      { name, cat: "arrow", ph: "f", bp: "e", id, ts: end, ...receiver },
    ];
  }
}

function* pointEvents(model: ReportModel, trace: Trace): Iterable<Shown> {
  const places = new Map(model.names.map((name, index) => [name, FIRST_PID + index]));
  for (let id = 0; id < trace.count; id++) {
    if ((trace.cell(id, Column.head) & KIND_MASK) !== Kind.point) continue;
    const record = trace.record(id);
    if (record.kind !== "point") continue;
    const { name, node, fields, time: ts } = record;
    const pid = places.get(node) ?? RUN_PID;
    const place = { ph: "i", s: "t", ts, pid, tid: pid === RUN_PID ? 0 : POINTS_TID };
    yield [ts, ts, { name, cat: "point", ...place, args: { ...fields, record: id } }];
  }
}

/** A slice that may overlap others of its process. */
function span(
  name: string,
  { cat, pid, id }: { readonly cat: string; readonly pid: number; readonly id: number },
  from: Micros,
  to: Micros,
  args: Event,
): Shown {
  const event = { name, cat, id2: { local: String(id) }, pid, tid: 0 };
  return [from, to, { ...event, ph: "b", ts: from, args }, { ...event, ph: "e", ts: to }];
}

/** Names of a process and of its threads; processes stand in the order of their numbers. */
function named(pid: number, name: string, threads: readonly string[]): Shown {
  const process = { ph: "M", pid, tid: 0 };
  return [
    -Infinity,
    Infinity,
    { name: "process_name", ...process, args: { name } },
    { name: "process_sort_index", ...process, args: { sort_index: pid - RUN_PID } },
    ...threads.map((thread, index) => ({ name: "thread_name", ph: "M", pid, tid: index + 1, args: { name: thread } })),
  ];
}
