// The body of a request: JSON, text, a form (URL Standard, §5.2) or a multipart form (RFC 7578).
import { formatExactJson, readDigits } from "../../../data/exact-json.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import { encodeText } from "../charsets.ts";
import { fillText, fillValue, isList, sortedEntries, toText, type Scope } from "../values.ts";
import { encodeUtf8 } from "../../../data/utf8.ts";

export interface BodySpec {
  readonly body?: string | undefined;
  readonly form?: Plain | undefined;
  readonly multipart?: Plain | undefined;
}

export interface Body {
  /** The Content-Type, unless the step has that header. */
  readonly type: string;
  /** `undefined` if the character set of the step's Content-Type lacks a character. */
  readonly bytes: string | undefined;
}

type Field = readonly [name: string, value: Plain];

const FORM_TYPE = "application/x-www-form-urlencoded";
export const FILE_KEYS = ["filename", "type", "content", "base64"];

/** @param type  The step's own Content-Type. */
export function fillBody(spec: BodySpec, type: string | undefined, scope: Scope): Body | undefined {
  if (spec.form !== undefined) {
    const pairs = listFields(fillValue(spec.form, scope)).flatMap(([name, value]) => flatten(name, value));
    return { type: FORM_TYPE, bytes: new URLSearchParams(pairs).toString() };
  }
  if (spec.multipart !== undefined) return formatMultipart(fillValue(spec.multipart, scope));
  if (spec.body === undefined) return undefined;
  return { type: "text/plain", bytes: encodeText(fillText(spec.body, scope, findEscape(spec.body, type)), type) };
}

export function createJsonBody(json: Plain, type: string | undefined): Body {
  return { type: "application/json", bytes: encodeText(formatExactJson(json), type) };
}

/** Values in a body that is written as text must not break the syntax that its Content-Type names. */
function findEscape(template: string, type = ""): ((text: string, offset: number) => string) | undefined {
  if (/^\{[^{}]*\}$/.test(template)) return undefined;
  if (type.toLowerCase().startsWith(FORM_TYPE)) return (text) => new URLSearchParams({ "": text }).toString().slice(1);
  if (!/^[^;]*[/+](x-nd)?json\s*(;|$)/i.test(type)) return undefined;
  const isInString = (offset: number): boolean => template.slice(0, offset).replace(/\\.|[^"]/gs, "").length % 2 === 1;
  return (text, offset) => (isInString(offset) ? JSON.stringify(text).slice(1, -1) : text);
}

/** The fields of a map by name, with files last, since servers read them as a stream. A list of maps keeps its order. */
function listFields(fields: Plain): Field[] {
  if (isList(fields)) return fields.flatMap(listFields);
  const all = isRecord(fields) ? sortedEntries(fields) : [];
  const hasFile = ([, value]: Field): boolean => (isList(value) ? value.some(isFile) : isFile(value));
  return [...all.filter((field) => !hasFile(field)), ...all.filter(hasFile)];
}

/** A list repeats its name, and a map is written as `a[b]`. */
function flatten(name: string, value: Plain): [string, string][] {
  if (isScalar(value)) return [[name, toText(value ?? "")]];
  if (isList(value)) return value.flatMap((item, i) => flatten(value.every(isScalar) ? name : `${name}[${i}]`, item));
  return isRecord(value) ? sortedEntries(value).flatMap(([key, part]) => flatten(`${name}[${key}]`, part)) : [];
}

function isScalar(value: Plain): boolean {
  return typeof value !== "object" || value === null || readDigits(value) !== undefined;
}

export function isFile(value: Plain): boolean {
  return isRecord(value) && "filename" in value;
}

function formatMultipart(fields: Plain): Body {
  const parts = listFields(fields).flatMap(([name, value]) =>
    (isList(value) ? value : [value]).map((item) => formatPart(name, item)),
  );
  let boundary = "----faultline-boundary";
  for (let n = 0; parts.some((part) => part.includes(boundary)); n++) boundary = `----faultline-${n}-boundary`;
  const bytes = `${parts.map((part) => `--${boundary}\r\n${part}\r\n`).join("")}--${boundary}--\r\n`;
  return { type: `multipart/form-data; boundary=${boundary}`, bytes };
}

/** Names and line ends are written as browsers write them (HTML, "multipart/form-data encoding algorithm"). */
function formatPart(name: string, value: Plain): string {
  const withCrlf = (text: string): string => text.replace(/\r\n|\r|\n/g, "\r\n");
  const quote = (text: string): string => `"${text.replace(/["\r\n]/g, encodeURIComponent)}"`;
  const head = `Content-Disposition: form-data; name=${quote(withCrlf(name))}`;
  if (!isRecord(value) || !isFile(value)) return encodeUtf8(`${head}\r\n\r\n${withCrlf(toText(value ?? ""))}`);
  const { filename, type = "application/octet-stream", content, base64 } = value;
  const bytes =
    base64 === undefined ? encodeUtf8(toText(content)) : Buffer.from(toText(base64), "base64").toString("latin1");
  const fileHead = `${head}; filename=${quote(toText(filename))}\r\nContent-Type: ${toText(type).replace(/[\r\n]/g, "")}`;
  return `${encodeUtf8(fileHead)}\r\n\r\n${bytes}`;
}
