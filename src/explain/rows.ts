// The steps of the diagnosed requests in one order: the order in which their servers acted.
import { nameConnection, type CallEvent } from "../trace/calls/call.ts";
import type { Row } from "../results/explanation.ts";
import { maskSecrets, type Disclosure } from "../text/secrets/masks.ts";
import type { CodeLocation } from "./code-locations.ts";
import type { CallStep, LoggedRequest, RequestLog, RequestStep } from "./request-log.ts";
import { describeAnswer, describeCall, describePoint } from "./step-text.ts";
import { describeLockCall, findRepeatedAttempts } from "./lock-steps.ts";
import { isAimedAt, type FaultHit } from "./faults.ts";
import { formatLength, type MarkedStep, type CodeEvent } from "./diagnosis.ts";
import type { ExplanationWording } from "./wording.ts";

/** More rows than these fold their routine steps. */
const ROWS_MAX = 18;

type Draft = { -readonly [Key in keyof Row]: Row[Key] } & {
  isKey?: boolean;
  order?: number;
  readonly step?: RequestStep;
};

export class ExplanationRows {
  readonly #rows: Draft[] = [];
  readonly #wording: ExplanationWording;
  readonly #disclosure: Disclosure;
  readonly #log: RequestLog;

  constructor(wording: ExplanationWording, disclosure: Disclosure, log: RequestLog) {
    this.#log = log;
    this.#wording = wording;
    this.#disclosure = disclosure;
    for (const [column, request] of wording.requests.entries()) {
      // A server acts on the calls of one connection in their order, whatever the order of its records.
      const latest = new Map<string, CallEvent>();
      for (const step of request.steps) {
        if (step.type === "point") this.#addPoint(step, column);
        else if (step.call.request.isHandshake !== true) this.#addCall(step, column, latest);
      }
      this.#addEnd(request, column);
    }
  }

  /** In a transaction, a write takes the lock, and its commit sets the value. @param value  The mark's value, as it may be shown. */
  mark({ step, isBad, access }: MarkedStep, value: string | undefined): void {
    const row = this.#find(step);
    if (row === undefined) return;
    row.isKey = true;
    if (isBad) row.isBad = isBad;
    if (access !== undefined) row.access = access;
    const commit = step.type === "call" && step.call.request.isRead !== true ? step.call.commit : undefined;
    const commitRow = commit && this.#rows.findLast((one) => one.step?.type === "call" && one.step.call === commit);
    if (commitRow !== undefined) commitRow.isKey = true;
    if (access === "read" && value !== undefined) row.value = value;
    if (access !== "write") return;
    const visibleRow = commitRow ?? row;
    visibleRow.access = access;
    visibleRow.value = value ?? "changed";
    if (commitRow === undefined) return;
    commitRow.lockedBy = "";
    row.lockedBy = this.#wording.letterOf(step.request);
  }

  addNote(note: CodeEvent): void {
    const { request, time, text, isBad, isFirst = false } = note;
    const column = this.#wording.requests.indexOf(request);
    const shown = this.#disclosure.isBare ? text.replace(/:.*/s, "") : maskSecrets(text);
    const record = this.#rows.reduce((most, row) => (row.time <= time ? Math.max(most, row.record) : most), 0);

    this.#rows.push({
      type: "note",
      column,
      time,
      record: isFirst ? request.record : record,
      // A fault of the same moment stands half a step after its record, and comes before the error that it caused.
      ...(!isFirst && { order: record + 0.5 }),
      text: shown,
      answer: "",
      isKey: true,
      ...pickPlace(this.#wording.placeOf(note)),
      ...(isBad === true && { isBad }),
    });
  }

  addHit(hit: FaultHit): void {
    if (hit.interruption !== undefined) {
      const { request, end, text } = hit.interruption;
      const column = this.#wording.requests.indexOf(request);
      this.#rows.push({
        type: "fault",
        column,
        time: end.time,
        record: end.id,
        text: `${text} ${this.#wording.letterOf(request)}`,
        answer: "",
        isKey: true,
      });
      return;
    }
    const { fault, sentence, record, origin, call, request, isBefore } = hit;
    const { startedAt: time, stoppedAt } = fault;
    const column = this.#wording.requests.findIndex((one) => isAimedAt(hit, one));
    const isOwn = request !== undefined && this.#wording.requests.includes(request);
    // The calls that precede the prevented one in its write may be recorded after the fault.
    const earlier =
      isOwn && isBefore && call === undefined
        ? this.#rows.filter((row) => row.column === column && row.type === "call" && row.time === time)
        : [];
    const order = Math.max(record, ...earlier.map((row) => row.record)) + 0.5;
    const common = { column, time, order, isKey: true, ...(isOwn && pickPlace(this.#wording.placeOf(hit))) };
    const answer = stoppedAt > time ? `for ${formatLength(stoppedAt - time)}` : "";
    this.#rows.push({
      ...common,
      type: "fault",
      record,
      text: sentence,
      answer,
      ...(isBefore && { isBeforeCall: true }),
    });
    const row = this.#find(call);
    if (row !== undefined) row.isKey = true;
    if (!isOwn || !isBefore || origin === undefined || call !== undefined) return;
    const hasGoneOn = origin.kind.startsWith("disk ") && request.steps.some((step) => step.record > record);
    if (hasGoneOn || origin.kind.startsWith("state ")) return;
    const text = this.#disclosure.isBare ? origin.kind : maskSecrets(origin.text);
    this.#rows.push({
      ...common,
      type: "unsent",
      record: record + 1,
      text,
      answer: origin.kind.startsWith("disk ") ? "never done" : "never sent",
    });
  }

  /** Numbers the key rows, and folds routine ones, first those that lie furthest from any key row. */
  finish(): { readonly rows: Row[]; readonly omitted: number } {
    const all = this.#rows
      .filter(({ isKey, step }) => isKey === true || step?.type !== "point" || step.isContinuation !== true)
      .sort((a, b) => a.time - b.time || (a.order ?? a.record) - (b.order ?? b.record));
    const unsent = all.findLast(({ type }) => type === "unsent");
    if (unsent !== undefined && !all.some(({ isBad }) => isBad)) unsent.isBad = true;
    const keys = all.flatMap(({ isKey }, i) => (isKey === true ? i : []));
    const distances = all.map(({ type, isKey }, i) => {
      if (isKey === true) return -1;
      return type === "end" ? 0 : Math.min(...keys.map((key) => Math.abs(key - i)));
    });
    const order = [...all.keys()].sort((a, b) => (distances[a] as number) - (distances[b] as number) || a - b);
    const attempts = this.#wording.requests.map((one) => findRepeatedAttempts(this.#log.leases, one));
    const repeated = new Set(attempts.flatMap((one) => [...one.repeated]));
    for (const row of all) {
      const count = row.step && attempts[row.column]?.numbers.get(row.step);
      if (count !== undefined && row.type === "call") row.text += `, ${count} times by now`;
    }
    const isTelling = ({ isKey, step }: Draft): boolean => isKey === true || step === undefined || !repeated.has(step);
    const kept = new Set(order.filter((i) => isTelling(all[i] as Draft)).slice(0, Math.max(ROWS_MAX, keys.length)));
    let number = 0;
    const rows = all.flatMap(({ isKey, step: _, order: __, ...row }, i) =>
      kept.has(i) ? { ...row, ...(isKey === true && { number: ++number }) } : [],
    );
    return { rows, omitted: all.length - rows.length };
  }

  /** The row of a step; of one that waited, the row in which it goes on. */
  #find(step: RequestStep | undefined): Draft | undefined {
    return step && this.#rows.findLast((row) => row.step === step);
  }

  #addPoint(step: RequestStep & { readonly type: "point" }, column: number): void {
    const { time, record, point } = step;
    const type = point.name.startsWith("disk.") ? "file" : "printed";
    this.#rows.push({
      column,
      step,
      type,
      time,
      record,
      text: describePoint(point, this.#disclosure, step.joined),
      answer: "",
      ...pickPlace(this.#wording.placeOf(step)),
    });
  }

  #addCall(step: CallStep, column: number, latest: Map<string, CallEvent>): void {
    const { call } = step;
    const common = { column, step, ...pickPlace(this.#wording.placeOf(step)) };
    const isService = call.decoder.isForServices === true;
    const text = `${isService ? `${call.to}: ` : ""}${describeCall(call, this.#disclosure, "brief")}`;
    const answer = describeAnswer(call, this.#disclosure);
    const { waited, answered, received = call.sent } = call;
    const acted = waited !== undefined ? received : (call.effect ?? (isService ? received : (answered ?? call.sent)));
    const before = latest.get(nameConnection(call));
    const { time, record } = before !== undefined && before.record > acted.record ? before : acted;
    latest.set(nameConnection(call), { time, record });
    if (waited === undefined) {
      const words = describeLockCall(this.#log, call, this.#disclosure) ?? { text, answer };
      this.#rows.push({ ...common, type: "call", time, record, ...words });
      return;
    }
    const whose = this.#nameHolder(step);
    const wait = `waits ${answered === undefined ? "" : `${formatLength(answered.time - waited.time)} `}for ${whose} lock`;
    // The holder's answer may be recorded after the wait that it causes.
    const taken = waited.holder?.answered;
    const isRecordedLater = taken !== undefined && taken.time <= waited.time && taken.record > record;
    const after = isRecordedLater ? { time: waited.time, order: taken.record + 0.5 } : {};
    this.#rows.push({ ...common, type: "call", time, record, text, answer: "", wait, ...after });
    if (answered !== undefined)
      this.#rows.push({
        ...common,
        type: "resumed",
        time: answered.time,
        record: answered.record,
        text: answered.conflict === "deadlock" ? "is aborted" : "goes on",
        answer,
      });
  }

  /** The owner of the lock for which a call waits, in the possessive. */
  #nameHolder({ call, request }: CallStep): string {
    const holder = this.#wording.requests.find(({ steps }) =>
      steps.some((one) => one.type === "call" && one.call === call.waited?.holder),
    );
    if (holder === undefined) return "another transaction's";
    return holder === request ? "its own" : `${this.#wording.letterOf(holder)}'s`;
  }

  #addEnd({ inbound }: LoggedRequest, column: number): void {
    const { answered, returned, lost, from } = inbound?.call ?? {};
    const { time, record } = answered ?? lost ?? {};
    if (time === undefined || record === undefined) return;
    const unanswered = lost?.by === "caller" ? `${from ?? ""} gives up` : "the connection ends without an answer";
    const text = answered === undefined ? unanswered : `answers ${answered.text}`;
    const answer = answered !== undefined && returned === undefined ? `${from ?? ""} never receives it` : "";
    this.#rows.push({ type: "end", column, time, record, text, answer });
  }
}

function pickPlace({ place, caller }: CodeLocation): Pick<Row, "place" | "caller"> {
  return { ...(place && { place }), ...(caller && { caller }) };
}
