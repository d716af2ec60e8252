// The steps of the chosen requests in one order: the order in which their servers acted.
import type { Row } from "../../../trace/explanation.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Disclosure } from "../../../trace/secrets/masks.ts";
import { maskSecrets } from "../../../trace/secrets/masks.ts";
import type { Place } from "../places.ts";
import type { CallStep, Request, RequestStep } from "../request-log.ts";
import { describeAnswer, describeCall, describePoint } from "../step-text.ts";
import { callNamesWord, type FaultHit, type Evidence } from "./evidence.ts";

/** More rows than these fold their routine steps. */
const ROWS_MAX = 18;
export const LETTERS = ["A", "B", "C"] as const;

/** A row while patterns still add to it. */
export type DraftRow = { -readonly [Key in keyof Row]: Row[Key] } & { isKey?: boolean; readonly step?: RequestStep };

export class RowList {
  readonly rows: DraftRow[] = [];
  readonly #requests: readonly Request[];
  readonly #disclosure: Disclosure;

  constructor(requests: readonly Request[], evidence: Evidence, disclosure: Disclosure) {
    this.#requests = requests;
    this.#disclosure = disclosure;
    for (const [column, request] of requests.entries()) {
      for (const step of request.steps) this.#addStep(step, column, evidence);
      this.#addEnd(request, column);
    }
    for (const hit of evidence.hits) this.#addHit(hit, evidence);
    this.rows.sort((a, b) => a.time - b.time || a.record - b.record);
  }

  /** The row of a step; of one that waited, the row in which it goes on. */
  find(step: RequestStep | undefined): DraftRow | undefined {
    return step && this.rows.findLast((row) => row.step === step);
  }

  letterOf(request: Request | undefined): string {
    return LETTERS[this.#requests.indexOf(request as Request)] ?? "";
  }

  /** Numbers the key rows, and folds routine ones, first those that lie furthest from any key row. */
  finish(): { readonly rows: Row[]; readonly omitted: number } {
    const keys = this.rows.flatMap((row, i) => (row.isKey === true || row.isBad ? i : []));
    const distance = (i: number): number =>
      keys.includes(i)
        ? -1
        : this.rows[i]?.type === "end"
          ? 0
          : Math.min(Infinity, ...keys.map((key) => Math.abs(key - i)));
    const kept = new Set([...this.rows.keys()].sort((a, b) => distance(a) - distance(b) || a - b).slice(0, ROWS_MAX));
    let number = 0;
    const rows = this.rows.flatMap(({ isKey, step: _, ...row }, i) =>
      kept.has(i) ? { ...row, ...((isKey === true || row.isBad) && { number: ++number }) } : [],
    );
    return { rows, omitted: this.rows.length - rows.length };
  }

  #place({ place, caller }: Place): Pick<Row, "place"> {
    return place === undefined ? {} : { place: caller ?? place };
  }

  #addStep(step: RequestStep, column: number, { words }: Evidence): void {
    const common = { column, step, ...this.#place(step) };
    if (step.type === "point") {
      const { time, record, point } = step;
      const type = point.name.startsWith("disk.") ? "file" : "printed";
      this.rows.push({ ...common, type, time, record, text: describePoint(point, this.#disclosure), answer: "" });
      return;
    }
    const { call } = step;
    if (call.request.isHandshake === true) return;
    const target = call.decoder.isForServices === true ? `${call.to}: ` : "";
    const text = `${target}${describeCall(call, this.#disclosure)}`;
    const answer = describeAnswer(call, this.#disclosure);
    const { waited, answered, received = call.sent } = call;
    const isKey = call.request.isRead !== true && callNamesWord(step, words);
    if (waited === undefined || answered === undefined) {
      this.rows.push({
        ...common,
        type: "call",
        ...pickEvent(call.effect ?? (call.decoder.isForServices === true ? received : (answered ?? received))),
        text,
        answer,
        isKey,
      });
      return;
    }
    const holder = this.#requests.find(({ steps }) =>
      steps.some((one) => one.type === "call" && one.call === waited.holder),
    );
    const whose = holder === undefined ? "another transaction's" : `${this.letterOf(holder)}'s`;
    const wait = `waits ${formatLength(answered.time - waited.time)} for ${whose} lock`;
    this.rows.push({ ...common, type: "call", ...pickEvent(received), text, answer: "", wait, isKey });
    this.rows.push({ ...common, type: "resumed", ...pickEvent(answered), text: "goes on", answer });
  }

  #addEnd({ inbound }: Request, column: number): void {
    if (inbound === undefined) return;
    const { answered, returned, lost } = inbound.call;
    const event = answered ?? lost;
    if (event === undefined) return;
    const fate = returned === undefined ? `${inbound.call.from} never receives it` : "";
    const text =
      answered === undefined
        ? lost?.by === "caller"
          ? `${inbound.call.from} gives up`
          : "the connection ends without an answer"
        : `answers ${answered.text}`;
    this.rows.push({ type: "end", column, ...pickEvent(event), text, answer: answered === undefined ? "" : fate });
  }

  #addHit({ fault, sentence, record, origin, call, requests }: FaultHit, { log, hits }: Evidence): void {
    const column = this.#requests.findIndex((one) => requests.includes(one));
    if (column < 0 && hits.length > 3) return;
    const { startedAt: time, stoppedAt } = fault;
    const length = stoppedAt > time ? `for ${formatLength(stoppedAt - time)}` : "";
    const isOwn = origin !== undefined && column >= 0 && log.requests[origin.task ?? -1] === this.#requests[column];
    const isBefore = (fault.spec as { readonly at?: { readonly before?: string } }).at?.before !== undefined;
    const stacks = isOwn ? [origin, ...(this.#requests[column]?.steps ?? [])].map(({ stack }) => stack) : [];
    const place = this.#place(log.places.choose(stacks)[0] ?? {});
    this.rows.push({
      type: "fault",
      column,
      time,
      record,
      text: sentence.replace(/\.$/, ""),
      answer: length,
      isKey: true,
      ...place,
      ...(isBefore && { isBeforeCall: true }),
    });
    const row = this.find(call);
    if (row !== undefined) row.isKey = true;
    if (!isOwn || call !== undefined || /^(disk|state) /.test(origin.kind)) return;
    const text = this.#disclosure.isBare ? origin.kind : maskSecrets(origin.text);
    this.rows.push({
      type: "unsent",
      column,
      time,
      record: record + 1,
      text,
      answer: "never sent",
      isKey: true,
      ...place,
    });
  }
}

function pickEvent({ time, record }: Pick<CallStep, "time" | "record">): Pick<Row, "time" | "record"> {
  return { time, record };
}

/** `73 ms`, `2.5 s`. */
export function formatLength(length: Micros): string {
  if (length < 1_000_000) return `${length < 950 ? (length / 1_000).toFixed(1) : Math.round(length / 1_000)} ms`;
  return `${Number((length / 1_000_000).toFixed(1))} s`;
}
