// The steps of one lost unit: its acknowledgement, and the last thing that happened to it.
import type { Call } from "../../trace/calls/call.ts";
import { listDistinctive } from "../../trace/calls/id-words.ts";
import { truncate } from "../../trace/decoder.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { PointRecord, TraceRecord } from "../../trace/record.ts";
import type { ViolationStep } from "../../results/verdict.ts";
import { listRequestIds, type Unit } from "../units/units.ts";
import { writeLog, type WriteLog } from "../units/write-log.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { Attempt } from "./effects.ts";

const KIND_MAX = 60;
const LABEL_MAX = 28;
/** Further lines are not kept, which only shortens a story. */
const IDS_MAX = 100_000;

export class UnitTrails implements TraceListener {
  readonly triggers = ["point:stdout", "point:stderr"];
  readonly #log: WriteLog;
  /** By distinctive id. */
  readonly #lastLines = new Map<string, PointRecord>();

  constructor(views: Views) {
    this.#log = views.of(writeLog);
    this.#log.keepsAll = true;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point" || this.#lastLines.size >= IDS_MAX) return;
    for (const id of listDistinctive(textOf(record.fields["text"]))) this.#lastLines.set(id, record);
  }

  /**
   * @param options.name  The unit in words.
   * @param options.example  A call that has ended another unit. It shows the line of code that this one has not got through.
   */
  listSteps(unit: Unit, { name, example }: { name: string; example: Attempt | undefined }): ViolationStep[] {
    const { start, acknowledged } = unit;
    const { from, to, answered = start.call.sent, id } = start.call;
    const accepted: ViolationStep = {
      ...(start.request.isTentative === true ? acknowledged : { time: answered.time, record: answered.record }),
      node: to,
      text: `${to} acknowledges ${formatKind(start)} from ${from}, with ${name}.`,
      label: "accepts it",
      call: id,
    };
    const calls = [...unit.attempts, ...this.#listMentions(unit, example)];
    const last = calls.reduce((a, b) => (b.call.sent.record > a.call.sent.record ? b : a), start);
    const isAttempt = last !== start && isSameKind(last, unit.attempts[0] ?? example);
    const line = this.#lastLines.get(unit.id);
    const steps = [
      accepted,
      ...(last === start ? [] : [createCallStep(last, `, the last call with that id. ${this.#describeEnd(last)}`)]),
      ...(line === undefined || line.id < last.call.sent.record ? [] : [createLineStep(line)]),
      ...(example === undefined || isAttempt ? [] : [createCallStep(example, " for another id, and that works")]),
    ];
    return steps.sort((a, b) => a.time - b.time || a.record - b.record);
  }

  /** A small number is the id of the unit only in the tables and keys of the rule's own calls. */
  #listMentions({ id, start, since }: Unit, example: Attempt | undefined): Attempt[] {
    const subjects = [start, example].flatMap((known) => known?.request.subject?.name ?? []);
    const isDistinct = listDistinctive(id)[0] === id;
    return this.#log.writes.filter(({ call, request, isFromClient }) => {
      if (isFromClient || call.sent.record <= since) return false;
      if (isDistinct) return listRequestIds(request).includes(id);
      const isNamed = request.listIds?.().some(({ name, value }) => value === id && /id$/i.test(name)) === true;
      return isNamed && subjects.includes(request.subject?.name ?? "");
    });
  }

  #describeEnd(attempt: Attempt): string {
    const { to, received, answered, effect }: Call = attempt.call;
    if (received === undefined) return "It never arrives";
    if (effect?.isReplay === true) return `${to} takes it for a repetition, since another unit had its idempotency key`;
    if (answered === undefined) return `${to} never answers`;
    const isUndone = answered.outcome === "ok" && this.#log.effects.findSuccess(attempt).type === "none";
    return `${to} answers ${truncate(answered.kind ?? answered.text, KIND_MAX)}${isUndone ? ", but it is never committed" : ""}`;
  }
}

export const unitTrails = defineView((views) => new UnitTrails(views));

function isSameKind(attempt: Attempt, other: Attempt | undefined): boolean {
  return attempt.request.kind === other?.request.kind;
}

function formatKind({ request }: Attempt, length = KIND_MAX): string {
  return truncate(request.label ?? request.site ?? request.kind, length);
}

/** @param rest  Continues "api sends POST /charges to pay". */
function createCallStep(attempt: Attempt, rest: string): ViolationStep {
  const { id, from, to, sent } = attempt.call;
  const text = `${from} sends ${formatKind(attempt)} to ${to}${rest}.`;
  return { ...sent, node: from, text, label: formatKind(attempt, LABEL_MAX), call: id, hasCode: true };
}

function createLineStep({ id, time, node, fields }: PointRecord): ViolationStep {
  const text = `${node} prints "${truncate(textOf(fields["text"]))}".`;
  return { record: id, time, node, text, label: "prints its id", hasCode: true };
}
