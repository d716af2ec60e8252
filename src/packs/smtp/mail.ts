// Reads a message as its recipient sees it: MIME parts (RFC 2045 and 2046) and encoded words (RFC 2047).
import { decodeText } from "../http/charsets.ts";
import { decodeUtf8 } from "../../data/utf8.ts";

export interface Envelope {
  readonly from: string;
  /** All recipients, with those of Cc and Bcc. */
  readonly to: readonly string[];
}

/** A mail without its date, its id and its attachments. A missing subject or body is empty. */
export interface Mail extends Envelope {
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

/** The place of the mails in the store, and the first word of their calls. */
export const MAIL = "MAIL";

interface Entity {
  readonly head: string;
  readonly body: string;
}

const DEPTH_MAX = 16;
const ENCODED_WORD = /=\?([^?\s*]+)(?:\*[^?\s]*)?\?([bq])\?([^?\s]*)\?=/gi;
const ENCODED_WORDS = new RegExp(`${ENCODED_WORD.source}(?:\\s*${ENCODED_WORD.source})*`, "gi");

/** @param bytes  The message, one character a byte. */
export function parseMail({ from, to }: Envelope, bytes: string): Mail {
  const message = parseEntity(bytes);
  const leaves = listLeaves(message, 0).filter((leaf) => !isAttached(leaf));
  const readBody = (type: string): string =>
    leaves
      .filter((leaf) => findType(leaf) === type)
      .map(decodeBody)
      .join("\n");
  const subject = decodeUtf8(findHeader(message, "subject") ?? "").replace(ENCODED_WORDS, decodeWords);
  return { to, from, subject, text: readBody("text/plain"), html: readBody("text/html") };
}

/** The contents of a message's attachments and inline files, as they were sent. */
export function listAttachments(bytes: string): string[] {
  return listLeaves(parseEntity(bytes), 0)
    .filter((leaf) => isAttached(leaf) || !/^text\/(plain|html)$/.test(findType(leaf)))
    .map(({ body }) => body);
}

function isAttached(entity: Entity): boolean {
  return /^attachment/i.test(findHeader(entity, "content-disposition") ?? "");
}

function parseEntity(bytes: string): Entity {
  const gap = /(?:^|\r?\n)\r?\n/.exec(bytes);
  const head = bytes.slice(0, gap?.index).replace(/\r?\n(?=[ \t])/g, "");
  return { head, body: gap === null ? "" : bytes.slice(gap.index + gap[0].length) };
}

function findHeader({ head }: Entity, name: string): string | undefined {
  return new RegExp(`^${name}:[ \\t]*(.*)`, "im").exec(head)?.[1];
}

function findType(entity: Entity): string {
  return /^[^;\s]+/.exec(findHeader(entity, "content-type") ?? "")?.[0].toLowerCase() ?? "text/plain";
}

function listLeaves(entity: Entity, depth: number): Entity[] {
  if (depth > DEPTH_MAX) return [];
  if (isAttached(entity) || !findType(entity).startsWith("multipart/")) return [entity];
  const [, quoted, bare] = /;\s*boundary=(?:"([^"]+)"|([^;\s]+))/i.exec(findHeader(entity, "content-type") ?? "") ?? [];
  const boundary = RegExp.escape(quoted ?? bare ?? "");
  const [parts = ""] = entity.body.split(new RegExp(`\\r?\\n--${boundary}--`), 1);
  return parts
    .split(new RegExp(`(?:^|\\r?\\n)--${boundary}[ \\t]*\\r?\\n`))
    .slice(1)
    .flatMap((part) => listLeaves(parseEntity(part), depth + 1));
}

function decodeBody(entity: Entity): string {
  const coding = findHeader(entity, "content-transfer-encoding")?.trim().toLowerCase();
  const bytes = coding === "quoted-printable" ? unquote(entity.body) : entity.body;
  const text = decodeText(
    Buffer.from(bytes, coding === "base64" ? coding : "latin1"),
    findHeader(entity, "content-type"),
  );
  // SMTP ends each message with a line break, whether or not its author wrote one.
  return text.replaceAll("\r\n", "\n").trimEnd();
}

function unquote(text: string): string {
  return text.replace(/=(?:[ \t]*\r?\n|([\da-f]{2}))/gi, (_, hex: string | undefined) =>
    hex === undefined ? "" : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

/** Neighbours in one character set are decoded together, since some senders split a character between them. */
function decodeWords(words: string): string {
  const runs: { readonly charset: string; readonly chunks: Buffer[] }[] = [];
  for (const [, charset = "", coding = "", text = ""] of words.matchAll(ENCODED_WORD)) {
    if (runs.at(-1)?.charset !== charset) runs.push({ charset, chunks: [] });
    const isBase64 = coding.toLowerCase() === "b";
    runs
      .at(-1)
      ?.chunks.push(isBase64 ? Buffer.from(text, "base64") : Buffer.from(unquote(text.replaceAll("_", " ")), "latin1"));
  }
  return runs.map(({ charset, chunks }) => decodeText(Buffer.concat(chunks), `; charset=${charset}`)).join("");
}
