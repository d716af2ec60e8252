// The name and the body of a message in a frame, a line or a datagram: from JSON, from the packets of Socket.IO, or from the shape of other text.
import type { StreamMessage } from "./message.ts";
import { findMessageShape } from "./shape.ts";
import type { Plain } from "../../data/plain.ts";

/** The fields that say what a message is, in the order of their preference. ShareDB has `a`, and Meteor `msg`. */
const NAME_FIELDS = ["type", "event", "kind", "op", "cmd", "command", "method", "action", "_type", "a", "t", "msg"];
/** These often hold the text of a message, so only a single word counts. */
const VAGUE_FIELDS = ["a", "t", "msg"];
const NAME = /^[\w$@/][\w$@/:. -]{0,59}$/;
const WORD = /^[A-Za-z][\w-]*$/;
/** Deeper JSON stays text, since reports walk through a body by recursion. */
const DEPTH_MAX = 64;
/** Bytes of a binary message that its body shows. */
const BINARY_SHOWN = 1_024;

/** By their digits, as the protocols of Engine.IO 4 and Socket.IO 5 number them. */
const ENGINE_PACKETS = ["open", "close", "ping", "pong", "message", "upgrade", "noop"];
const SOCKET_PACKETS = ["connect", "disconnect", "event", "ack", "connect_error", "event", "ack"];
/** `<type>[<attachments>-][<namespace>,][<id>][<JSON>]` */
const SOCKET_PACKET = /^([0-6])(?:(\d+)-)?(?:(\/[^,]*),?)?(\d+)?([[{"].*)?$/s;

export function nameText(text: string): StreamMessage {
  const body = parseJson(text);
  if (body === undefined) return { name: findMessageShape(text) || "text", body: text };
  return { name: nameJson(body), body };
}

/** Some programs send JSON in binary frames. Other bytes are shown as text, with a dot for each byte that is none. */
export function nameBinary(bytes: Buffer): StreamMessage {
  const body = bytes[0] === 0x7b || bytes[0] === 0x5b ? parseJson(bytes.toString()) : undefined;
  if (body !== undefined) return { name: nameJson(body), body };
  const [first] = bytes;
  const text = bytes.toString("latin1", 0, BINARY_SHOWN).replace(/[^ -~]/g, "·");
  const name = first === undefined ? "binary" : `binary 0x${first.toString(16).padStart(2, "0")}`;
  return { name, body: { length: bytes.length, text } };
}

/** @param data  One character for each byte. @returns `undefined` unless the datagram is JSON. */
export function nameDatagram(data: unknown): StreamMessage | undefined {
  const isJson = typeof data === "string" && /^[[{]/.test(data);
  const body = isJson ? parseJson(Buffer.from(data, "latin1").toString()) : undefined;
  return body === undefined ? undefined : { name: nameJson(body), body };
}

/** A text on a connection of Engine.IO, whose messages are usually packets of Socket.IO. */
export function nameEnginePacket(text: string): StreamMessage {
  const name = /^\d/.test(text) ? ENGINE_PACKETS[Number(text[0])] : undefined;
  if (name === undefined) return nameText(text);
  const rest = text.slice(1);
  if (name === "message") return nameSocketPacket(rest) ?? nameText(rest);
  if (rest === "") return { name, isHeartbeat: name === "ping" || name === "pong" };
  return { name, body: parseJson(rest) ?? rest };
}

function nameSocketPacket(text: string): StreamMessage | undefined {
  const [, digit, attachments, namespace, id, json] = SOCKET_PACKET.exec(text) ?? [];
  const type = SOCKET_PACKETS[Number(digit)];
  const data = json === undefined ? undefined : parseJson(json);
  if (type === undefined || (json !== undefined && data === undefined)) return undefined;
  const list: readonly Plain[] | undefined = Array.isArray(data) ? data : undefined;
  const event = type === "event" ? list?.[0] : undefined;
  const body = {
    ...(list === undefined ? data !== undefined && { data } : { args: list.slice(event === undefined ? 0 : 1) }),
    ...(id !== undefined && { id: Number(id) }),
    ...(namespace !== undefined && { namespace }),
    ...(attachments !== undefined && { attachments: Number(attachments) }),
  };
  return { name: typeof event === "string" || typeof event === "number" ? String(event) : type, body };
}

function nameJson(value: Plain): string {
  if (typeof value === "string") return findMessageShape(value) || "text";
  if (typeof value !== "object" || value === null) return "json";
  if (Array.isArray(value)) return (value as Plain[]).find((item): item is string => isWord(item)) ?? "array";
  const fields = value as Readonly<Record<string, Plain>>;
  for (const key of NAME_FIELDS) {
    const name = fields[key];
    if (VAGUE_FIELDS.includes(key) ? isWord(name) : typeof name === "string" && NAME.test(name)) return name as string;
    if (!VAGUE_FIELDS.includes(key) && Number.isInteger(name)) return `${key}=${name as number}`;
  }
  // An answer of JSON-RPC begins with the fields that every message has.
  return Object.keys(fields).find((key) => key !== "id" && key !== "jsonrpc" && isWord(key)) ?? "json";
}

function isWord(value: unknown): boolean {
  return typeof value === "string" && NAME.test(value) && WORD.test(value);
}

/** @returns `undefined` for a text that is no JSON, or is nested too deeply. */
function parseJson(text: string): Plain | undefined {
  if (!/^\s*[[{"]/.test(text)) return undefined;
  try {
    const value = JSON.parse(text) as Plain;
    return isShallow(value, DEPTH_MAX) ? value : undefined;
  } catch {
    return undefined;
  }
}

function isShallow(value: Plain, depthLeft: number): boolean {
  if (typeof value !== "object" || value === null) return true;
  return depthLeft > 0 && Object.values(value).every((part: Plain) => isShallow(part, depthLeft - 1));
}
