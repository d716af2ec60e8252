import type { Call, CallDetails } from "../trace/calls/call.ts";
import { truncate } from "../trace/decoder.ts";
import { fitLine } from "../trace/log-lines.ts";
import type { PointRecord } from "../trace/record.ts";
import { maskSecrets, type Disclosure } from "../text/secrets/masks.ts";

/** The part of a printed line that a row has room for. */
const QUOTE_MAX = 60;
const TEXT_MAX = 300;
const DETAIL_MAX = 2_000;

/** A call in the reader's words: `UPDATE accounts SET balance = 70 WHERE id = 7`. */
export function describeCall(
  { request }: Pick<Call, "request">,
  { isBare }: Disclosure,
  form: "summary" | "brief" = "summary",
): string {
  return isBare ? request.kind : clean(request[form] ?? request.summary ?? request.operation);
}

/** The body of a request, in one line; empty if it has none. */
export function describeBody({ request }: Call, { isBare }: Disclosure): string {
  return isBare ? "" : clean(request.field?.("body") ?? "");
}

/** The outcome as the caller saw it, or why it saw none. */
export function describeAnswer({ answered, returned, received }: Call, { isBare }: Disclosure): string {
  if (answered === undefined) return received === undefined ? "never arrived" : "no answer";
  const text = isBare ? (answered.kind ?? answered.outcome) : clean(answered.text);
  return returned === undefined ? `${text}, never received` : text;
}

/** The headers, bodies, parameters and rows of a call and its answer, in lines. The caller masks them. */
export function describeDetails({ request, answered, waited }: Call, { isBare }: Disclosure): string {
  if (isBare) return "";
  const lock = waited === undefined ? "" : `waited for: ${waited.lock}`;
  const parts = [listDetails(request.details), lock, listDetails(answered?.details)];
  return parts.filter((part) => part !== "").join("\n\n");
}

function listDetails(details: CallDetails = {}): string {
  const lines = Object.entries(details).flatMap(([name, value]) => {
    const text = truncate(typeof value === "string" ? value : JSON.stringify(value), DETAIL_MAX).trim();
    if (text === "" || text === "[]") return [];
    if (name === "body") return `\n${text.includes("\ufffd") ? "(a body that is not text)" : text}`;
    return name === "head" || name === "text" ? text.replaceAll("\r", "") : `${name}: ${text}`;
  });
  return lines.join("\n");
}

/** A printed line, or a change of a file. */
export function describePoint({ name, fields }: PointRecord, { isBare }: Disclosure, joined?: string): string {
  const { text, path, from, to } = fields;
  if (!name.startsWith("disk.")) return isBare ? "a line" : clean(fitLine(joined ?? String(text), QUOTE_MAX));
  return `${name.slice("disk.".length)} ${name === "disk.rename" ? `${String(from)} to ${String(to)}` : String(path)}`;
}

function clean(text: string): string {
  return truncate(
    maskSecrets(text.slice(0, 10 * TEXT_MAX))
      .replace(/\s+/g, " ")
      .trim(),
    TEXT_MAX,
  );
}
