import type { Explanation } from "../../results/explanation.ts";
import { visibleText } from "../../text/visible-text.ts";
import type { FaultWindow } from "../model/model.ts";
import { TextList } from "../packed/columns.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";
import type { LoggedRequest, RequestLog } from "../../explain/request-log.ts";
import { SPAN_TYPES, type LineColumns, type RequestColumns, type RequestTable } from "./request-table.ts";
import type { SpanColumns, SpanDetails } from "./request-table.ts";
import type { Secrets } from "../../text/secrets/secrets.ts";
import { isPrinted, type Span } from "./spans.ts";
import { shortenUuids } from "../../text/words.ts";
import { describeCall, describeDetails, describePoint } from "../../explain/step-text.ts";

/** Characters of headers and bodies in a page. Beyond them, only requests that failed or are in the finding keep theirs. */
const DETAILS_MAX = 10_000_000;

export interface RequestSource extends Disclosure {
  readonly log: RequestLog;
  readonly roots: readonly Span[];
  readonly secrets: Secrets;
  readonly faults: readonly FaultWindow[];
  /** The table of the requests that led to the failure. */
  readonly figure: Explanation | undefined;
}

export interface FoldedRequests {
  readonly table: RequestTable;
  /** Absent on a bare page. */
  readonly details: SpanDetails | undefined;
}

/** Folds spans and printed lines into columns, with every text masked. */
export function foldRequests(source: RequestSource): FoldedRequests {
  const fold = new RequestFold(source);
  for (const root of source.roots) fold.add(root);
  return fold.finish();
}

function createColumns<Name extends string>(...names: Name[]): Record<Name, number[]> {
  return Object.fromEntries(names.map((name): [Name, number[]] => [name, []])) as Record<Name, number[]>;
}

function pushRow<Name extends string>(columns: Record<Name, number[]>, row: NoInfer<Record<Name, number>>): void {
  for (const name in row) columns[name].push(row[name]);
}

function flatten(span: Span, depth = 0): { readonly span: Span; readonly depth: number }[] {
  return [{ span, depth }, ...span.children.flatMap((child) => flatten(child, depth + 1))];
}

class RequestFold {
  readonly #source: RequestSource;
  readonly #texts = new TextList();
  readonly #requests: RequestColumns<number[]> = createColumns("first", "groups", "letters");
  readonly #spans: SpanColumns<number[]> = {
    ...createColumns("depth", "type", "start", "took", "queued", "lockedAfter", "locked", "failed", "record"),
    ...createColumns("node", "text", "answer", "place", "mark"),
  };
  readonly #details = new TextList();
  readonly #detailIndex: number[] = [];
  readonly #letters: ReadonlyMap<LoggedRequest | undefined, string>;
  readonly #rootOf = new Map<LoggedRequest | undefined, number>();
  #detailRoom = DETAILS_MAX;

  constructor(source: RequestSource) {
    const { figure, log } = source;
    this.#source = source;
    this.#letters = new Map(figure?.columns.map(({ task, letter }) => [log.requests[task], letter]));
    this.#texts.placeOf("");
  }

  add(root: Span): void {
    const rows = flatten(root);
    const letters = rows.map(({ span }) => (span.request && this.#letters.get(span.request)) ?? "").join("");
    const groups = [
      letters !== "",
      root.hasFailed,
      this.#source.faults.some(({ from, to }) => from <= root.end && to >= root.start),
      rows.some(({ span }) => span.call?.waited !== undefined),
    ];
    const index = this.#requests.first.length;
    pushRow(this.#requests, {
      first: this.#spans.depth.length,
      groups: groups.reduce((bits, isIn, bit) => bits | (Number(isIn) << bit), 0),
      letters: this.#texts.placeOf(letters),
    });
    for (const { span, depth } of rows) {
      if (span.request !== undefined) this.#rootOf.set(span.request, index);
      this.#addSpan(span, depth, letters === "" ? "" : this.#findMark(span));
      const hasRoom = letters !== "" || this.#detailRoom > (root.hasFailed ? -DETAILS_MAX : 0);
      const details = hasRoom && span.call !== undefined ? describeDetails(span.call, this.#source) : "";
      this.#detailRoom -= details.length;
      this.#detailIndex.push(hasRoom || span.call === undefined ? this.#details.placeOf(details) : -1);
    }
  }

  #findMark({ request, call, record, text }: Span): string {
    const letter = request && this.#letters.get(request);
    if (letter !== undefined) return letter;
    const { received, waited, answered, effect } = call ?? {};
    const records = [record, received?.record, waited?.record, answered?.record, effect?.record];
    // The calls of a pipeline share their records, so the text must fit, too.
    const brief = shortenUuids(call === undefined ? text : describeCall(call, this.#source, "brief"));
    const row = this.#source.figure?.rows.findLast(
      (one) =>
        one.number !== undefined &&
        records.includes(one.record) &&
        (one.type === "resumed" ? waited !== undefined : one.text.endsWith(brief)),
    );
    return row === undefined ? "" : `${row.number}${row.isBad ? "!" : ""}`;
  }

  #addSpan({ type, start, end, call, place, ...span }: Span, depth: number, mark: string): void {
    const texts = this.#texts;
    const lockedAt = call?.waited?.time;
    pushRow(this.#spans, {
      depth,
      type: SPAN_TYPES.indexOf(type),
      start,
      took: end - start,
      queued: (call?.sent.time ?? start) - start,
      lockedAfter: (lockedAt ?? start) - start,
      locked: lockedAt === undefined ? 0 : Math.max(1, Math.min(end, call?.answered?.time ?? end) - lockedAt),
      failed: Number(span.hasFailed),
      record: span.record,
      node: texts.placeOf(span.node),
      text: texts.placeOf(span.text),
      answer: texts.placeOf(span.answer),
      place: texts.placeOf(place === undefined ? "" : `${place.file}:${place.line}`),
      mark: texts.placeOf(mark),
    });
  }

  #foldLines(): LineColumns {
    const lines = createColumns("time", "request", "isError", "record", "node", "text");
    for (const { time, request, node, point } of this.#source.isBare ? [] : this.#source.log.points.filter(isPrinted))
      pushRow(lines, {
        time,
        request: this.#rootOf.get(request) ?? -1,
        isError: Number(point.name === "stderr"),
        record: point.id,
        node: this.#texts.placeOf(node),
        text: this.#texts.placeOf(describePoint(point, this.#source)),
      });
    return lines;
  }

  finish(): FoldedRequests {
    const { secrets, isBare, figure, log, roots } = this.#source;
    const show = (text: string): string => visibleText(secrets.mask(text));
    const lines = this.#foldLines();
    const column = figure?.columns[figure.rows.find(({ isBad }) => isBad)?.column ?? 0];
    const explained = column && this.#rootOf.get(log.requests[column.task]);
    const telling = [roots.findIndex(({ hasFailed }) => hasFailed), roots.findIndex(({ call }) => call !== undefined)];
    const table = {
      requests: this.#requests,
      spans: this.#spans,
      lines,
      texts: this.#texts.texts.map((text) => show(text).replaceAll("\n", " ")).join("\n"),
      cutAt: log.cutAt,
      selected: explained ?? telling.find((index) => index >= 0) ?? 0,
    };
    return { table, details: isBare ? undefined : { index: this.#detailIndex, texts: this.#details.texts.map(show) } };
  }
}
