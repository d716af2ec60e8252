// Finds the auditor's values in requests and answers.
import { isRecord, type Plain } from "../../../data/plain.ts";
import type { Content } from "../content.ts";
import { isList } from "../values.ts";

/** The auditor's values of `{n}` begin here, beyond those of the clients and the probers. */
export const FIRST_NUMBER = 7_000_000;
/** A UUID, a value of `{n}`, or a key of the auditor. */
const MARK = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<!\d)7\d{6}(?!\d)|k\d{3,}(?!\d)/g;
/** Seven digits take ten characters. */
const BASE64 = /[\w+/-]{10,}/g;

export function findMarks(text: string): string[] {
  return text.match(MARK) ?? [];
}

/** Also those in base64, in which stores such as etcd and Consul answer. What is no such value decodes to no mark that was sent. */
export function findShownMarks(text: string): string[] {
  const decoded = text.match(BASE64)?.map((word) => Buffer.from(word, "base64").toString("latin1")) ?? [];
  return findMarks([text, ...decoded].join(" "));
}

/** The lists of an answer, at any depth. The lines of a text are one. */
function listLists({ json, text }: Pick<Content, "json" | "text">): (readonly Plain[])[] {
  const visit = (value: Plain): (readonly Plain[])[] => {
    if (isList(value)) return [value, ...value.flatMap(visit)];
    return isRecord(value) ? Object.values(value).flatMap(visit) : [];
  };
  return json === undefined ? [text.split("\n").filter((line) => line !== "")] : visit(json);
}

export function findLongestList(answer: Content): readonly Plain[] {
  return listLists(answer).reduce((longest, list) => (list.length > longest.length ? list : longest), []);
}

export function countEntries(answer: Content): number {
  return findLongestList(answer).length;
}

/** For each mark that is in several entries of one list: their number. An entry may have its value in two fields. */
export function countRepeats(answer: Content): Record<string, number> {
  const repeats: Record<string, number> = {};
  // The lines of a page for people may repeat a value, as in its title.
  if (answer.json === undefined && answer.text.startsWith("<")) return repeats;
  for (const list of listLists(answer)) {
    const marks = list.flatMap((entry) => listPlacedMarks(entry, ""));
    for (const own of Map.groupBy(marks, ({ mark, path }) => `${mark} ${path}`).values()) {
      const { mark = "" } = own[0] ?? {};
      if (own.length > 1 && !mark.startsWith("k")) repeats[mark] = Math.max(repeats[mark] ?? 0, own.length);
    }
  }
  return repeats;
}

/** The marks of one entry, each once for each of its fields. Those of inner lists count there. */
function listPlacedMarks(value: Plain, path: string): { readonly mark: string; readonly path: string }[] {
  if (isList(value)) return [];
  if (isRecord(value)) return Object.entries(value).flatMap(([name, part]) => listPlacedMarks(part, `${path}.${name}`));
  return [...new Set(findShownMarks(String(value)))].map((mark) => ({ mark, path }));
}
