// Reads a paged list to its end, by the usual conventions. For a list that follows none, `history/promises/pages.ts` says so.
import { isRecord, type Plain } from "../../../data/plain.ts";
import type { Content } from "../content.ts";
import { getHeader } from "../parser.ts";

/** The parameters that set the size of a page, and what the auditor asks for instead. A server may give it fewer entries. */
const SIZE = /([?&](?:limit|per_?page|page_?size|size|count|first|take|top|max_?results)=)\d+/i;
const SIZE_WANTED = 10_000;
const NEXT_LINK = /<([^>]*)>[^,]*\brel="?next\b/;
/** `next`, `nextCursor`, `next_page_token` or `cursor`. The group is the name of the parameter that takes its value. */
const NEXT_FIELD = /^(?:next[_-]?(.*)|(cursor|after))$/i;

/** @returns `undefined` if the request has no size. */
export function enlargePage(request: string): string | undefined {
  return SIZE.test(request) ? request.replace(SIZE, `$1${SIZE_WANTED}`) : undefined;
}

/** @returns the path and the query of the next page; `undefined` if the answer names none. */
export function findNextPage(answer: Content, url: URL): string | undefined {
  const link = NEXT_LINK.exec(getHeader(answer, "link") ?? "")?.[1];
  const next = link === undefined ? followField(answer.json ?? null, url) : URL.parse(link, url.href);
  return next ? next.pathname + next.search : undefined;
}

function followField(json: Plain, url: URL): URL | null | undefined {
  if (!isRecord(json)) return undefined;
  for (const [name, value] of Object.entries(json)) {
    const match = NEXT_FIELD.exec(name);
    if (match === null || (typeof value !== "string" && typeof value !== "number") || value === "") continue;
    if (/^(https?:|[/?])/.test(`${value}`)) return URL.parse(`${value}`, url.href);
    const parameter = (match[1] ?? name) || "cursor";
    const next = new URL(url);
    next.searchParams.set(parameter.charAt(0).toLowerCase() + parameter.slice(1), `${value}`);
    return next;
  }
  // Such as `links.next` and `meta.next_cursor`.
  return Object.values(json)
    .map((part) => followField(part, url))
    .find(Boolean);
}
