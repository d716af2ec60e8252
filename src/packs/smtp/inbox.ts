// The HTTP side of `smtp-stub`, from which a step keeps a link or a token.
import { unescape } from "node:querystring";
import type { Request, Response } from "../http/server-connection.ts";
import type { Mail } from "./mail.ts";
import { decodeUtf8, encodeUtf8 } from "../../data/utf8.ts";

const FILTERS = ["to", "subject", "link"];
const ANCHOR = /<a\s(?:[^<>]*?\s)?href\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+))/gi;
/** Punctuation at the end belongs to the sentence. */
const URL_IN_TEXT = /\bhttps?:\/\/[^\s<>"]*[^\s<>"'.,;:!?)\]]/gi;
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", nbsp: " " };

/** Answers `GET /latest` with the last mail that passes the filters of the query. */
export function answerInbox(mails: readonly Mail[], { head }: Request): Response {
  const [path, search = ""] = decodeUtf8(head.target).split(/\?(.*)/);
  const filters = new URLSearchParams(search);
  if (head.method !== "GET" || path !== "/latest" || [...filters.keys()].some((key) => !FILTERS.includes(key)))
    return createResponse(400, { error: `expected GET /latest, with any of the parameters ${FILTERS.join(", ")}` });
  // A plus sign in an address is no space.
  const to = filters.get("to")?.replaceAll(" ", "+").toLowerCase();
  const wanted = filters.get("link");
  const listLinks = (mail: Mail): string[] => findLinks(mail).filter((link) => link.includes(wanted ?? ""));
  const mail = mails.findLast(
    (one) =>
      (to === undefined || one.to.some((address) => address.toLowerCase() === to)) &&
      one.subject.includes(filters.get("subject") ?? "") &&
      (wanted === null || listLinks(one).length > 0),
  );
  if (mail === undefined) return createResponse(404, { error: "no such mail has arrived" });
  const links = listLinks(mail);
  return createResponse(200, { ...mail, links, link: links[0] === undefined ? null : splitLink(links[0]) });
}

function createResponse(status: number, json: object): Response {
  return { status, headers: [["content-type", "application/json"]], body: encodeUtf8(JSON.stringify(json)) };
}

function findLinks({ text, html }: Mail): string[] {
  const anchors = Array.from(html.matchAll(ANCHOR), ([, double, single, bare]) =>
    decodeEntities(double ?? single ?? bare ?? "").trim(),
  );
  const visible = decodeEntities(html.replace(/<style\b.*?<\/style>|<[^<>]*>/gis, " "));
  const written = `${text}\n${visible}`.match(URL_IN_TEXT) ?? [];
  return [...new Set([...anchors.filter((link) => /^(?!mailto:|tel:)[a-z][\w+.-]*:/i.test(link)), ...written])];
}

/** Template engines also write `=` and `/` as numbered entities. */
function decodeEntities(html: string): string {
  return html.replace(
    /&(?:(amp|lt|gt|quot|apos|nbsp)|#(\d{1,6}|x[\da-f]{1,5}));/gi,
    (_, name?: string, code?: string) =>
      name === undefined ? String.fromCodePoint(Number(`0${code ?? ""}`)) : (ENTITIES[name.toLowerCase()] ?? ""),
  );
}

/** The parts of a link that may hold a token. The route of a single-page application, after `#`, counts as path and query. */
function splitLink(link: string): { readonly segments: string[]; readonly query: Record<string, string> } {
  const [address = "", fragment = ""] = link.replace(/^[^:]*:(\/\/[^/?#]*)?/, "").split(/#(.*)/s);
  const pieces = [address, /^[^/?]*=/.test(fragment) ? `?${fragment}` : fragment].map((one) => one.split(/\?(.*)/s));
  const segments = pieces.flatMap(([path = ""]) => path.split("/").filter((segment) => segment !== ""));
  return {
    segments: segments.map((segment) => unescape(segment)),
    query: Object.fromEntries(pieces.flatMap(([, search]) => [...new URLSearchParams(search)])),
  };
}
