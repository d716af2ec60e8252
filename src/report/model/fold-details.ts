import { findMainLine } from "../../explain/code-locations.ts";
import type { RequestLog } from "../../explain/request-log.ts";
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import type { Origins, SourceLine } from "../../trace/origins.ts";
import type { RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { shorten } from "../../text/words.ts";
import { TextList } from "../packed/columns.ts";
import type { Bodies, EventDetails, SourceExcerpt, Sources, TimerCauses } from "./event-details.ts";
import { foldBodies, type BodyOptions } from "./fold-bodies.ts";
import type { ReportModel } from "./model.ts";

const LINES_BEFORE = 2;
const LINES_AFTER = 1;
const LINE_LENGTH_MAX = 240;
/** Limit on the records between a timer and the event that it started. */
const HOPS_MAX = 64;

export interface DetailOptions extends BodyOptions {
  /** With masked sources. */
  readonly origins?: Origins | undefined;
  readonly log?: RequestLog | undefined;
  /** The line of a step counts for its record. */
  readonly steps?: readonly AccountStep[] | undefined;
}

/** @param trace  With its secrets masked. */
export function foldDetails(trace: Trace, model: ReportModel, options: DetailOptions): EventDetails {
  const bodies = foldBodies(trace, model, options);
  return { bodies, timers: foldTimers(trace, model, bodies), sources: foldSources(model, options) };
}

/** Of the states, and of the messages that have their bodies in the page. */
function foldTimers(trace: Trace, { nodes }: ReportModel, bodies: Bodies): TimerCauses {
  const states = nodes.flatMap((lane) => lane.states.flatMap(({ bands }) => bands.map(({ record }) => record)));
  const names = new TextList();
  const record: number[] = [];
  const name: number[] = [];
  for (const id of Int32Array.from(new Set([...states, ...Array.from(bodies.record)])).sort()) {
    const timer = findTimer(trace, id);
    if (timer < 0) continue;
    record.push(id);
    name.push(names.placeOf(trace.strings[trace.cell(timer, Column.name)] ?? ""));
  }
  return { record, name, names: names.texts };
}

/** @returns −1 unless a timer directly started the record. */
function findTimer(trace: Trace, id: RecordId): RecordId {
  let cause = trace.cell(id, Column.cause);
  for (let hops = 0; cause >= 0 && hops < HOPS_MAX; hops++) {
    const kind = trace.cell(cause, Column.head) & KIND_MASK;
    if (kind === Kind.timer) return cause;
    if (kind !== Kind.state && kind !== Kind.point) break;
    cause = trace.cell(cause, Column.cause);
  }
  return -1;
}

function foldSources({ sentences = [] }: ReportModel, { origins, log, steps = [] }: DetailOptions): Sources {
  if (origins === undefined) return { record: [], excerpt: [], excerpts: [] };
  const lines = new Map<RecordId, SourceLine | undefined>();
  for (const { records, stack } of origins.messages ?? []) for (const id of records) lines.set(id, stack[0]);
  for (const { record, stack } of [...origins.points, ...(origins.errors ?? [])]) lines.set(record, stack[0]);
  // The request log also looks past helpers that every call goes through.
  for (const step of [...(log?.calls ?? []), ...(log?.points ?? [])])
    lines.set(step.record, findMainLine(step) ?? lines.get(step.record));
  for (const { record, place, isInCode } of steps)
    if (place !== undefined && isInCode !== true) lines.set(record, place);

  const places = new TextList();
  const excerpts: SourceExcerpt[] = [];
  const addExcerpt = (place: SourceLine | undefined): number | undefined => {
    if (place === undefined || !Object.hasOwn(origins.sources, place.file)) return undefined;
    const index = places.placeOf(`${place.line} ${place.file}`);
    excerpts[index] ??= cutExcerpt(place, origins.sources[place.file] as string);
    return index;
  };
  const record: number[] = [];
  const excerpt: number[] = [];
  for (const [id, place] of [...lines].sort(([a], [b]) => a - b)) {
    const index = addExcerpt(place);
    if (index === undefined) continue;
    record.push(id);
    excerpt.push(index);
  }
  for (const place of [...(origins.variables?.lines ?? []), ...sentences.map((one) => one.place)]) addExcerpt(place);
  return { record, excerpt, excerpts };
}

function cutExcerpt({ file, line }: SourceLine, source: string): SourceExcerpt {
  const first = Math.max(1, line - LINES_BEFORE);
  const lines = source.split(/\r?\n/).slice(first - 1, line + LINES_AFTER);
  const indent = Math.min(...lines.filter((text) => text.trim() !== "").map((text) => text.search(/\S/)));
  return { file, line, first, lines: lines.map((text) => shorten(text.slice(indent), LINE_LENGTH_MAX)) };
}
