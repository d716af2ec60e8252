// The steps of one lost unit: its acknowledgement, and the last thing that happened to it.
import type { Call } from "../../trace/calls/call.ts";
import { listDistinctive } from "../../trace/calls/id-words.ts";
import { truncate } from "../../trace/decoder.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { MASK } from "../../text/secrets/masks.ts";
import { isSecretName } from "../../text/secrets/names.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Micros, PointRecord, TraceRecord } from "../../trace/record.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { listRequestIds, type Unit } from "../units/units.ts";
import { writeLog, type WriteLog } from "../units/write-log.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import type { Attempt } from "./effects.ts";

const KIND_MAX = 60;
const LABEL_MAX = 28;
/** Further lines are not kept, which only shortens a story. */
const IDS_MAX = 100_000;

/** What a violation says of a lost unit. */
export interface LossWords {
  /** The name of the part that has its id. */
  readonly field: string;
  /** The call that it should have reached. */
  readonly effect: string;
  /** The count of all lost units. */
  readonly text: string;
  /** Continues "That id". */
  readonly outcome: string;
  readonly observed: string;
  readonly time: Micros;
}

export class UnitTrails implements TraceListener {
  readonly triggers = ["point:stdout", "point:stderr"];
  readonly #log: WriteLog;
  /** By distinctive id. */
  readonly #lastLines = new Map<string, PointRecord>();

  /** One that receives no records has no printed lines in its steps. */
  constructor(log: WriteLog) {
    this.#log = log;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point" || this.#lastLines.size >= IDS_MAX) return;
    for (const id of listDistinctive(textOf(record.fields["text"]))) this.#lastLines.set(id, record);
  }

  /** @param others  The units of the same flow. */
  describeLoss(unit: Unit, others: Iterable<Unit>, words: LossWords): Violation {
    const { field, effect, text, outcome, observed, time } = words;
    const { start, acknowledged } = unit;
    const name = `${field} ${isSecretName(field) ? MASK : JSON.stringify(truncate(unit.id))}`;
    const [example] = [...others].flatMap(({ ending }) => ending?.attempt ?? []);
    const steps = this.#listSteps(unit, { name, example });
    const node = example?.call.to ?? start.call.to;
    const end = { record: -1, time, node, text: `That id ${outcome}.`, label: "never gets it", isBad: true } as const;
    return {
      record: acknowledged.record,
      time,
      since: start.call.sent.time,
      nodes: [...new Set([start.call.to, ...steps.map((step) => step.node), node])],
      message: `${text}. The first, with ${name}, was acknowledged at ${formatSeconds(acknowledged.time)}`,
      expected: `${effect} for ${name}`,
      observed,
      related: steps.map(({ record }) => record),
      steps: [...steps.filter((step) => step.time <= time), end],
    };
  }

  /**
   * @param options.name  The unit in words.
   * @param options.example  A call that has ended another unit. It shows the line of code that this one has not got through.
   */
  #listSteps(unit: Unit, { name, example }: { name: string; example: Attempt | undefined }): ViolationStep[] {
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

export const unitTrails = defineView((views) => {
  const log = views.of(writeLog);
  log.keepsAll = true;
  return new UnitTrails(log);
});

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
