import type { CallRequest } from "./call.ts";

const IDS_MAX = 32;

/** The words of a text that look like ids, because they have a digit. */
export function findIds(text: string): string[] {
  return (text.slice(0, 2_000).match(/[\w-]+/g) ?? [])
    .filter((word) => /\d/.test(word) && !/^v\d$/.test(word))
    .slice(0, IDS_MAX);
}

/** True if two calls may be about the same key, row or resource, also in different protocols. */
export function sharesSubject(first: CallRequest, second: CallRequest): boolean {
  const one = first.subject;
  const other = second.subject;
  if (one === undefined || other === undefined) return first.kind === second.kind;
  if (one.ids.length === 0 || other.ids.length === 0) return one.name === other.name;
  // A short number alone is too common to link two tables.
  return one.ids.some((id) => other.ids.includes(id) && (one.name === other.name || !/^\d{1,3}$/.test(id)));
}
