// The values in which an observation differs from others, as the rows of a table.
import type { ComparedRow } from "../results/comparison.ts";
import { truncate } from "../trace/decoder.ts";
import type { Plain } from "../data/plain.ts";
import {
  compareData,
  createWriter,
  FOR_EVER,
  listLines,
  listWrongProbes,
  type Line,
  type Tolerance,
} from "./compare.ts";
import type { Observation } from "./experiment.ts";
import { joinLocation, LEFT_OUT, NEW, writeValue, type ValueWriter } from "./noise.ts";
import { hasColumns, parseValue } from "./stores.ts";

const VALUE_MAX = 60;
const KEY_MAX = 24;
const SAMPLE_MAX = 80;

export interface LocatedRow extends ComparedRow {
  /** As `ignore` takes it. */
  readonly location: string;
}

/** An observation with its lines. */
interface Column {
  readonly observation: Observation;
  readonly writer: ValueWriter;
  readonly lines: readonly Line[];
}

/** @param observations  One for each column. The first is compared with the others. */
export function listRows(
  observations: readonly Observation[],
  tolerance: Tolerance,
  of: "data" | "read",
): LocatedRow[] {
  const columns = observations.map((observation): Column => {
    const writer = createWriter(observation, tolerance);
    return { observation, writer, lines: listLines(observation.changes, writer) };
  });
  return of === "read" ? listProbeRows(columns, tolerance) : listDataRows(columns, tolerance);
}

function listDataRows(columns: readonly Column[], tolerance: Tolerance): LocatedRow[] {
  const [{ observation }, ...others] = columns as [Column, ...Column[]];
  const name = ({ change: { server, location, type }, subject, value }: Line): string =>
    `${server} ${location} ${value === FOR_EVER ? value : type} ${type === "set" ? subject : ""}`;
  const differing = new Map<string, Line>();
  for (const { extra, missing } of others.map((other) => compareData(observation, other.observation, tolerance)))
    for (const line of [...extra, ...missing]) if (!differing.has(name(line))) differing.set(name(line), line);
  return [...differing.values()].flatMap((line) => {
    const { change, subject, was } = line;
    const { location, column, holds } = change;
    const own = columns.map(({ lines }) => lines.filter((one) => name(one) === name(line)));
    if (line.value === FOR_EVER)
      return {
        location,
        label: `lifetime of ${subject}`,
        values: own.map((_, i) => (i === 0 ? "none" : "set")),
        remark: "",
      };
    if (change.type !== "set") return listItemRows(line, own, columns);
    const values = showDifference(own.map((lines) => lines[0]?.value ?? was));
    const label = holds === "rows" ? `${location} ${formatKey(subject)}` : formatKey(subject);
    return { location: joinLocation(location, column), label, values, remark: `was ${truncate(was, VALUE_MAX)}` };
  });
}

/** Shortens the values of a row. If that would hide where they differ, they begin with the first field that does. */
export function showDifference(texts: readonly string[]): string[] {
  const short = texts.map((text) => truncate(text, VALUE_MAX));
  const [first = ""] = texts;
  if (new Set(short).size > 1 || new Set(texts).size <= 1) return short;
  let common = 0;
  while (texts.every((text) => text[common] === first[common])) common++;
  const field = first.slice(0, common).lastIndexOf(", ") + ", ".length;
  const start = Math.max(field, common - KEY_MAX);
  return texts.map((text) => truncate(`…${text.slice(start)}`, VALUE_MAX));
}

/** `{id: 1} balance` becomes `id=1 balance`. */
function formatKey(subject: string): string {
  return subject
    .replace(/(?=[\w-]*\d)[\w-]{20,}/g, (id) => `${id.slice(0, 8)}…`)
    .replace(/^\{(.*)\}/, (_all, inner: string) =>
      truncate(inner.includes(", ") ? inner.replace(/\w+: /g, "") : inner.replace(": ", "="), KEY_MAX),
    );
}

/**
 * Rows or keys that are new or gone: their number, and the columns in which equally many differ.
 *
 * @param own  The lines of this kind in each column.
 */
function listItemRows(line: Line, own: readonly (readonly Line[])[], columns: readonly Column[]): LocatedRow[] {
  const { server, holds, location, type, value } = line.change;
  const joinWhole = (texts: readonly string[]): string => texts.toSorted().join(", ") || "none";
  const join = (texts: readonly string[]): string => truncate(joinWhole(texts), VALUE_MAX);
  const isOneKey = own.every((lines) => lines.length === 1 && lines[0]?.subject === line.subject);
  if (holds === "keys" && type === "new" && !hasColumns(value) && isOneKey)
    return [
      {
        location,
        label: formatKey(line.subject),
        values: own.map((lines) => join(lines.map((one) => one.value))),
        remark: "was absent",
      },
    ];
  const state = type === "new" ? "new" : "deleted";
  const items = {
    effects: `calls of ${server} ${location}`,
    rows: `${state} rows of ${location}`,
    keys: `${state} in ${location}`,
  }[holds];
  const names = hasColumns(value) && type === "new" ? Object.keys(value) : [];
  const write = ({ change }: Line, name: string, i: number): string =>
    writeValue(
      hasColumns(change.value) ? (change.value[name] ?? null) : null,
      joinLocation(location, name),
      (columns[i] as Column).writer,
    );
  const whole = (one: Line): string => `${formatKey(one.subject)} ${one.value}`.trim();
  const at = own.findIndex((lines) => lines.some(({ text }) => text === line.text));
  const parts = names
    .map((name) => [name, write(line, name, Math.max(0, at))] as const)
    .filter(([, text]) => isTelling(text));
  const sample = parts.map(([name, text]) => `${name}=${truncate(text, VALUE_MAX)}`).join(", ") || whole(line);
  const counts = own.map(({ length }) => `${length}`);
  const counted =
    new Set(counts).size > 1 ? [{ location, label: items, values: counts, remark: truncate(sample, SAMPLE_MAX) }] : [];
  const differs = ({ values }: ComparedRow): boolean =>
    values.some((text, i) => counts[i] === counts[0] && text !== values[0]);
  const ofColumns = names.map((name) => ({
    location: joinLocation(location, name),
    label: `${name} in ${items}`,
    values: showDifference(own.map((lines, i) => joinWhole(lines.map((one) => write(one, name, i))))),
    remark: "",
  }));
  const rows = [...counted, ...ofColumns.filter(differs)];
  return rows.length > 0
    ? rows
    : [{ location, label: items, values: own.map((lines) => join(lines.map(whole))), remark: "" }];
}

function isTelling(text: string): boolean {
  return ![NEW, LEFT_OUT, "null", "", "{}", "[]"].includes(text) && !/^<now|^[\w$./-]{20,}$/.test(text);
}

/** The parts of later answers that differ. */
function listProbeRows(columns: readonly Column[], tolerance: Tolerance): LocatedRow[] {
  const [own, ...others] = columns as [Column, ...Column[]];
  const wrong = new Set(others.flatMap(({ observation }) => listWrongProbes(own.observation, observation, tolerance)));
  return [...wrong].flatMap((index) => {
    const name = tolerance.probes[index]?.name ?? "";
    const answers = columns.map(({ observation }) => observation.probes[index]);
    const label = `then ${answers[0]?.request ?? name}`;
    if (answers.some((answer) => answer?.type !== "accepted"))
      return { location: name, label, values: answers.map((answer) => answer?.status ?? ""), remark: "" };
    const descend = (parts: readonly Plain[], location: string): LocatedRow[] => {
      const values = parts.map((part, i) => writeValue(part, location, (columns[i] as Column).writer));
      const objects = parts.map(parseValue).filter(hasColumns);
      if (new Set(values).size === 1) return [];
      if (objects.length < parts.length)
        return [
          {
            location: name,
            label: `${label} ${location.slice(name.length + 1)}`.trim(),
            values: showDifference(values),
            remark: "",
          },
        ];
      const keys = new Set(objects.flatMap((object) => Object.keys(object)));
      return [...keys].flatMap((key) =>
        descend(
          objects.map((object) => object[key] ?? null),
          joinLocation(location, key),
        ),
      );
    };
    return descend(
      answers.map((answer) => answer?.body ?? null),
      name,
    );
  });
}
