// Messages: what either side of a TCP connection sends unasked, as the decoders of packs read it. Unlike a call, a message has no answer.
import { isRecord, type Plain } from "../../data/plain.ts";

export type Side = "client" | "server";

export interface StreamMessage {
  /** What it is, in a word or a few: `edit`, `PUBLISH`. Arrows show it, and patterns match it. */
  readonly name: string;
  /** Its content, for people, filters and scripts. A field with the name of a secret is masked. */
  readonly body?: Plain | undefined;
  /** Index of its first byte in the data that was just read. Default 0. */
  readonly offset?: number;
  /** True if it only keeps the connection alive. The timeline hides those at first. */
  readonly isHeartbeat?: boolean;
}

/** Reads the messages of one connection. */
export interface MessageReader {
  /**
   * @param data  The next bytes that this side has sent, in pieces of any size, one character a byte.
   * @returns the messages that are now complete.
   */
  read(data: string, sender: Side): readonly StreamMessage[];
}

/** The agreement of both sides to go on in another protocol, as with HTTP's `101 Switching Protocols`. */
export interface Upgrade {
  /** In lower case: `websocket`. */
  readonly protocol: string;
  /** The path and query that the client asked for. */
  readonly target: string;
  /** The headers of the server's answer, by their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
}

const NAME_MAX = 60;
const TEXT_MAX = 200;

/** A name on one line, which a pattern can contain. */
export function formatName({ name }: StreamMessage): string {
  return name.slice(0, NAME_MAX).replace(/\s+/g, " ").trim();
}

/** The name, and the start of the body without the field that repeats the name: `edit {"text":"marmalade"}`. */
export function describeMessage(message: StreamMessage): string {
  const { name, body } = message;
  const rest = isRecord(body) ? omitName(body, name) : body;
  const whole = typeof rest === "string" ? rest : ((JSON.stringify(rest) as string | undefined) ?? "");
  const text = whole.slice(0, TEXT_MAX).replace(/\s+/g, " ").trim();
  const shownName = formatName(message);
  if (text === shownName || text.startsWith(`${shownName} `)) return text;
  return text === "" || text === "{}" ? shownName : `${shownName} ${text}`;
}

type Fields = Readonly<Record<string, Plain>>;

function omitName(body: Fields, name: string): object {
  const key = Object.keys(body).find((one) => body[one] === name);
  return key === undefined ? body : { ...body, [key]: undefined };
}
