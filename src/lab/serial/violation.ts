// A judgement as a violation: one sentence, and a table of the values that differ.
import type { ComparedRow, OutcomeComparison } from "../../trace/comparison.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Plain } from "../../trace/plain.ts";
import type { Violation } from "../../trace/verdict.ts";
import type { ListRuleName } from "../scenario/list-rules.ts";
import {
  compareData,
  createWriter,
  FOR_EVER,
  listLines,
  listWrongProbes,
  type Line,
  type Tolerance,
} from "./compare.ts";
import type { Outcome } from "./experiment.ts";
import { joinPlace, LEFT_OUT, NEW, writeValue, type ValueWriter } from "./noise.ts";
import type { Judgement } from "./references.ts";
import { hasColumns, parseValue } from "./stores.ts";

const ROWS_MAX = 8;
const VALUE_MAX = 60;
const SAMPLE_MAX = 110;

interface PlacedRow extends ComparedRow {
  readonly place: string;
}

/** An outcome with its lines. */
interface Column {
  readonly outcome: Outcome;
  readonly writer: ValueWriter;
  readonly lines: readonly Line[];
}

/** Such as `POST /orders twice`. */
export function namePair([a, b]: readonly { readonly name: string }[]): string {
  return a?.name === b?.name ? `${a?.name ?? ""} twice` : `${a?.name ?? ""} with ${b?.name ?? ""}`;
}

export function describeViolation(rule: ListRuleName, judgement: Judgement): Violation {
  const { outcome, shown, tolerance, level } = judgement;
  const columns = [outcome, ...shown.map(([, one]) => one)].map((one): Column => {
    const writer = createWriter(one, tolerance);
    return { outcome: one, writer, lines: listLines(one.changes, writer) };
  });
  const all = level === "read" ? listProbeRows(columns, tolerance) : listDataRows(columns, judgement);
  // A value that one of the orders leaves too says least.
  const isAlone = ({ values: [own, ...others] }: ComparedRow): boolean => !others.includes(own ?? "");
  const rows = [...all.filter(isAlone), ...all.filter((row) => !isAlone(row))].slice(0, ROWS_MAX);
  const places = [...new Set((all.some(isAlone) ? all.filter(isAlone) : all).map(({ place }) => place))];
  const statuses = columns.map(
    ({ outcome: { answers } }) => answers.flatMap((one) => one?.status ?? []).join(", ") || "–",
  );
  const sent = outcome.answers.slice(0, rule === "atomic" ? 1 : 2);
  const comparison: OutcomeComparison = {
    headline: writeHeadline(rule, judgement, places),
    requests: sent.flatMap((one, i) =>
      one === undefined
        ? []
        : {
            letter: "AB".charAt(i),
            text: one.request,
            ...(one.node && one.call && { node: one.node, call: one.call }),
          },
    ),
    ...(outcome.hitCall !== undefined && { hitCall: outcome.hitCall }),
    headings: [rule === "atomic" ? "interrupted" : "at once", ...shown.map(([heading]) => heading)],
    rows: [{ label: "answers", values: statuses, remark: "" }, ...rows.map(({ place: _, ...row }) => row)],
    places,
    silencer: formatSilencer(rule, places),
  };
  const [first = comparison.rows[0] as ComparedRow] = rows;
  const [observed = "", ...others] = first.values;
  const expected = [...new Set(others)].join(" or ");
  const detail = others.includes(observed)
    ? `Each order explains a part of it: ${rows
        .map(({ label, values }) => `${label} is ${values[0] ?? ""}`)
        .slice(0, 3)
        .join(", and ")}`
    : `${first.label}: ${observed} instead of ${expected}`;
  return {
    ...outcome.end,
    nodes: [...new Set(comparison.requests.flatMap(({ node }) => node ?? []))],
    message: `${comparison.headline}. ${detail}.`,
    expected: `${first.label}: ${expected}`,
    observed: `${first.label}: ${observed}`,
    comparison,
  };
}

/** One sentence without a full stop, about an outcome whose data are those of an order. */
export function describeWarning({ level, outcome, shown, tolerance }: Judgement): string {
  const format = ({ answers }: Outcome): string => answers.map((answer) => answer?.status).join(" and ");
  const what =
    level === "accepted" ? "both are accepted" : level === "denied" ? "a refused request takes effect" : "one fails";
  const orders = [...new Set(shown.map(([, one]) => format(one)))].join(", or ");
  return `${namePair(tolerance.requests)}: ${what}, with ${format(outcome)} at once, but ${orders} in turn`;
}

/** The entry of `checks` that ignores these places, in YAML. */
export function formatSilencer(rule: ListRuleName, places: readonly string[]): string {
  const quote = (place: string): string => (/^\w[\w ./-]*$/.test(place) ? place : JSON.stringify(place));
  return `{ ${rule}: { ignore: [${places.map(quote).join(", ")}] } }`;
}

function writeHeadline(
  rule: ListRuleName,
  { outcome, shown, tolerance, level, extra, missing }: Judgement,
  places: readonly string[],
): string {
  const [a = "", b = ""] = tolerance.requests.map(({ name }) => name);
  if (rule === "atomic") {
    const [, [, twice] = []] = shown;
    const rest = twice && compareData(outcome, twice, tolerance);
    return rest?.extra.length === 0 && rest.missing.length === 0 && level === "data"
      ? `A fault makes ${a} take effect twice`
      : `A fault leaves ${a} half done`;
  }
  const [subject, s] = a === b ? [`${a}, sent twice at once,`, "s"] : [`${a} and ${b}, sent at once,`, ""];
  if (level === "read") return `${subject} leave${s} ${places[0] ?? "a read"} with a wrong answer`;
  const isOutside = [...extra, ...missing].every(({ change }) => change.holds === "effects");
  return isOutside
    ? `${subject} ${s ? "has" : "have"} effects that no order has`
    : `${subject} leave${s} data that no order leaves`;
}

function listDataRows(columns: readonly Column[], { outcome, shown, tolerance }: Judgement): PlacedRow[] {
  const differing = shown.flatMap(([, reference]) => {
    const { extra, missing } = compareData(outcome, reference, tolerance);
    return [...extra, ...missing];
  });
  const name = ({ change: { server, place, type }, subject, value }: Line): string =>
    `${server} ${place} ${value === FOR_EVER ? value : type} ${type === "set" ? subject : ""}`;
  return [...new Map(differing.toReversed().map((line) => [name(line), line])).values()].reverse().flatMap((line) => {
    const { change, subject, was } = line;
    const own = columns.map(({ lines }) => lines.filter((one) => name(one) === name(line)));
    if (line.value === FOR_EVER)
      return {
        place: change.place,
        label: `lifetime of ${subject}`,
        values: own.map((_, i) => (i === 0 ? "none" : "set")),
        remark: "",
      };
    if (change.type !== "set") return listItemRows(line, own, columns);
    const values = own.map((lines) => truncate(lines[0]?.value ?? was, VALUE_MAX));
    const label = change.holds === "rows" ? `${change.place} ${formatKey(subject)}` : subject;
    return { place: joinPlace(change.place, change.column), label, values, remark: `was ${truncate(was, VALUE_MAX)}` };
  });
}

/** `{id: 1} balance` becomes `id=1 balance`. */
function formatKey(subject: string): string {
  return subject.replace(/^\{(.*)\}/, (_all, inner: string) =>
    inner.replaceAll(": ", "=").replace(/[\w-]{20,}/g, (id) => `${id.slice(0, 8)}…`),
  );
}

/** Rows or keys that are new or gone: their number, or else the columns in which they differ. */
function listItemRows(line: Line, own: readonly (readonly Line[])[], columns: readonly Column[]): PlacedRow[] {
  const { server, holds, place, type, value } = line.change;
  const items =
    holds === "effects"
      ? `calls of ${server} ${place}`
      : holds === "rows"
        ? `${type === "new" ? "new" : "deleted"} rows of ${place}`
        : `${type === "new" ? "new" : "deleted"} in ${place}`;
  const isOneKey =
    holds === "keys" &&
    type === "new" &&
    !hasColumns(value) &&
    own.every((lines) => lines.length === 1 && lines[0]?.subject === line.subject);
  if (isOneKey)
    return [
      {
        place,
        label: line.subject,
        values: own.map(([one]) => truncate(one?.value ?? "", VALUE_MAX)),
        remark: "was absent",
      },
    ];
  const counts = own.map(({ length }) => `${length}`);
  const names = hasColumns(value) && type === "new" ? Object.keys(value) : [];
  const write = ({ change }: Line, name: string, i: number): string =>
    writeValue(
      hasColumns(change.value) ? (change.value[name] ?? null) : null,
      joinPlace(place, name),
      (columns[i] as Column).writer,
    );
  if (!counts.slice(1).includes(counts[0] ?? "")) {
    const at = Math.max(
      0,
      own.findIndex((lines) => lines.includes(line) || lines.some(({ text }) => text === line.text)),
    );
    const parts = names.map((name) => [name, write(line, name, at)] as const).filter(([, text]) => isTelling(text));
    const sample =
      parts.map(([name, text]) => `${name}=${truncate(text, VALUE_MAX)}`).join(", ") ||
      `${formatKey(line.subject)} ${line.value}`.trim();
    return [{ place, label: items, values: counts, remark: truncate(sample, SAMPLE_MAX) }];
  }
  const join = (texts: readonly string[]): string => truncate(texts.toSorted().join(", ") || "none", VALUE_MAX);
  const rows = names
    .map((name) => ({
      place: joinPlace(place, name),
      label: `${name} in ${items}`,
      values: own.map((lines, i) => join(lines.map((one) => write(one, name, i)))),
      remark: "",
    }))
    .filter(({ values }) => new Set(values).size > 1);
  const whole = own.map((lines) => join(lines.map((one) => `${formatKey(one.subject)} ${one.value}`.trim())));
  return rows.length > 0 ? rows : [{ place, label: items, values: whole, remark: "" }];
}

function isTelling(text: string): boolean {
  return ![NEW, LEFT_OUT, "null", "", "{}", "[]"].includes(text) && !/^<now|^[\w$./-]{20,}$/.test(text);
}

/** The parts of later answers that differ. */
function listProbeRows(columns: readonly Column[], tolerance: Tolerance): PlacedRow[] {
  const [own, ...others] = columns as [Column, ...Column[]];
  const wrong = new Set(others.flatMap(({ outcome }) => listWrongProbes(own.outcome, outcome, tolerance)));
  return [...wrong].flatMap((index) => {
    const name = tolerance.probes[index]?.name ?? "";
    const answers = columns.map(({ outcome }) => outcome.probes[index]);
    const label = `then ${answers[0]?.request ?? name}`;
    if (answers.some((answer) => answer?.type !== "accepted"))
      return { place: name, label, values: answers.map((answer) => answer?.status ?? ""), remark: "" };
    const descend = (parts: readonly Plain[], place: string): PlacedRow[] => {
      const values = parts.map((part, i) => writeValue(part, place, (columns[i] as Column).writer));
      const objects = parts.map(parseValue).filter(hasColumns);
      if (new Set(values).size === 1) return [];
      if (objects.length < parts.length)
        return [
          {
            place: name,
            label: `${label} ${place.slice(name.length + 1)}`.trim(),
            values: values.map((text) => truncate(text, VALUE_MAX)),
            remark: "",
          },
        ];
      const keys = new Set(objects.flatMap((object) => Object.keys(object)));
      return [...keys].flatMap((key) =>
        descend(
          objects.map((object) => object[key] ?? null),
          joinPlace(place, key),
        ),
      );
    };
    return descend(
      answers.map((answer) => answer?.body ?? null),
      name,
    );
  });
}
