// A line of the protocol, and the message of the simulated network that carries it.
import type { Observer } from "../../ports/observer.ts";
import type { Message } from "../../ports/transport.ts";
import { formatExactJson, parseExactJson } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import { shorten } from "../../text/words.ts";
import { POINTS } from "./names.ts";

export type Body = Readonly<Record<string, Plain>>;

export interface Envelope {
  /** Not always the sender: a node that forwards a request may leave the client's name here. */
  readonly src: string;
  readonly body: Body;
}

/** A node's offence against the protocol. */
export interface Breach {
  readonly node: string;
  /** Continues the node's name: `printed a line that is no JSON`. */
  readonly problem: string;
  readonly expected: string;
  /** The line or the body, if there is one. */
  readonly text: string;
}

export const ERRORS = { notSupported: 10, keyDoesNotExist: 20, preconditionFailed: 22 } as const;

/** The codes after which a request certainly had no effect. The others are 0 (timeout), 13 (crash) and a program's own. */
export const DEFINITE_CODES: readonly unknown[] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

const QUOTED_MAX = 300;
const EXAMPLE = '{"src": "n1", "dest": "c1", "body": {"type": "…"}}';

export function isBody(value: Plain | undefined): value is Body {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * Most messages are just their body, so that reports show its fields. Two kinds are wrapped: one with another `src` than its sender,
 * and one whose type is no single word, since a dot would make it a message of another protocol.
 */
export function toMessage(sender: string, { src, body }: Envelope): Message {
  const { type } = body;
  const isNamed = (typeof type === "string" && type !== "") || typeof type === "number";
  const word = isNamed ? `${type}`.replace(/[^\p{L}\p{N}_-]+/gu, "_") : "untyped";
  return word === type && src === sender && !("$body" in body) ? (body as Message) : { type: word, src, $body: body };
}

export function toEnvelope(sender: string, message: Message): Envelope {
  const { src, $body } = message;
  return isBody($body) ? { src: src as string, body: $body } : { src: sender, body: message };
}

export type ParsedLine =
  | { readonly isValid: true; readonly src: string; readonly dest: string; readonly body: Body }
  | { readonly isValid: false; readonly problem: string; readonly expected: string };

export function parseLine(line: string): ParsedLine {
  const refuse = (problem: string, expected = EXAMPLE): ParsedLine => ({ isValid: false, problem, expected });
  let message: Plain;
  try {
    message = parseExactJson(line);
  } catch {
    return refuse("printed a line that is no JSON", "one message on each line of stdout, and all logs on stderr");
  }
  if (!isBody(message)) return refuse("printed a line that is no JSON object");
  const { src, dest, body } = message;
  if (typeof src !== "string") return refuse('printed a message without a text in "src"');
  if (typeof dest !== "string") return refuse('printed a message without a text in "dest"');
  if (!isBody(body)) return refuse('printed a message without an object in "body"');
  return { isValid: true, src, dest, body };
}

export function quote(value: Plain): string {
  return shorten(formatExactJson(value), QUOTED_MAX);
}

export function reportBreach(observer: Observer, breach: Breach): void {
  observer.point(POINTS.breach, { ...breach, text: shorten(breach.text, QUOTED_MAX) });
}
