// Names what differs between two records whose words are equal, such as two segments with the same bytes at other sequence numbers.
import { isDeepStrictEqual } from "node:util";
import { shorten } from "../../text/words.ts";
import type { TraceRecord } from "../../trace/record.ts";

const FIELDS_MAX = 3;
const VALUE_MAX = 40;
/** Equal values before the first letter that differs. */
const LEAD = 12;
/** These name other records, whose numbers differ once the runs have parted. */
const REFERENCES = ["id", "cause", "sent", "invoke"];

interface Change {
  readonly name: string;
  readonly values: readonly [unknown, unknown];
}

/** @returns the fields that differ, as each record has them: `seq 12`. */
export function describeChange(first: TraceRecord, second: TraceRecord): [string, string] {
  const omitReferences = (record: TraceRecord): object =>
    Object.fromEntries(Object.entries(record).filter(([key]) => !REFERENCES.includes(key)));
  const changes = listChanges({ name: "", values: [omitReferences(first), omitReferences(second)] });
  if (changes.length === 0) return ["with a secret, or an order of fields, that differs", ""];
  const texts = changes.slice(0, FIELDS_MAX).map(({ name, values }) => quote(values).map((text) => `${name} ${text}`));
  const more = changes.length > FIELDS_MAX ? ", …" : "";
  const join = (side: number): string => texts.map((pair) => pair[side]).join(", ") + more;
  return [join(0), join(1)];
}

function listChanges(change: Change): Change[] {
  const [a, b] = change.values;
  if (isDeepStrictEqual(a, b)) return [];
  if (!isFields(a) || !isFields(b)) return [change];
  return Object.keys({ ...a, ...b }).flatMap((name) => listChanges({ name, values: [a[name], b[name]] }));
}

function isFields(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value);
}

/** Long values are quoted from where they begin to differ. */
function quote(values: Change["values"]): string[] {
  const texts = values.map((value) => (value === undefined ? "absent" : JSON.stringify(value)));
  const [a = "", b = ""] = texts;
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  const from = same < VALUE_MAX - LEAD ? 0 : same - LEAD;
  return texts.map((text) => (from === 0 ? "" : "…") + shorten(text.slice(from), VALUE_MAX));
}
