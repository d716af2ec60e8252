import { truncate, type DecodedMessage, type Decoder } from "../../../../trace/decoder.ts";
import { PostgresCallReader } from "./call-reader.ts";
import {
  BodyReader,
  describeOpening,
  MessageParser,
  parseBind,
  parseDataRow,
  parseError,
  readInt32,
  type WireMessage,
} from "./messages.ts";
import { describeResult, formatValues, listAnswerFields, ROWS_MAX, readRows } from "../../sql/values.ts";
import { Statement } from "./statement.ts";

/** A type and a length below 16 MB. No text begins so. */
const MESSAGE = /^[QPBDECSHXdcfpRKZTNAIGnst123]\0[^]{3}/;
/** The length of a first message, and the start of its code. */
// eslint-disable-next-line no-control-regex -- The protocol is binary.
const OPENING = /^\0\0[^]{2}(\0\u0003\0|\u0004\u00d2\u0016)/;
/** Length of a statement on the page, whose search reads it. */
const TEXT_MAX = 300;

export const postgresDecoder: Decoder = {
  protocol: "postgres",
  describe(data) {
    if (OPENING.test(data)) {
      const text = describeOpening(data.slice(4, readInt32(data, 0)));
      return text === undefined ? undefined : { kind: text.split(" ", 1)[0] as string, text, isReply: false };
    }
    if (!MESSAGE.test(data)) return undefined;
    const messages = parseSegment(data);
    return describeRequests(messages) ?? describeReplies(messages);
  },
  readCalls: (opening) => (OPENING.test(opening) ? new PostgresCallReader() : undefined),
  remedies: {
    "lost-update": "Read with `FOR UPDATE`, or change the value in one statement: `SET x = x - $1`.",
    "check-then-insert": "Let the database decide: a unique constraint, with `ON CONFLICT`.",
    "check-then-act": "Check and write in one step: `UPDATE … WHERE` with the condition, or a read with `FOR UPDATE`.",
    "write-skew":
      "Lock the rows of the check, or their common parent, with `FOR UPDATE`. Or use `SERIALIZABLE`, and retry.",
    deadlock: "Take the locks in one order, such as that of the ids, and retry a transaction after `40P01`.",
    "read-before-commit": "Start the dependent work after the `COMMIT`, or do it in the same transaction.",
    "split-transaction": "Send all statements of a transaction through one client, and none through the pool.",
    "open-transaction":
      "End the transaction on every path, with `COMMIT` or `ROLLBACK`, before its client is released.",
  },
  readRows,
  listAnswerFields,
};

/** The whole messages of a segment; or the start of a statement that is longer than it. */
function parseSegment(data: string): WireMessage[] {
  const parser = new MessageParser();
  const messages: WireMessage[] = [];
  parser.push(data);
  for (let message = parser.next(); message !== undefined; message = parser.next()) messages.push(message);
  return messages.length === 0 && /^[QP]/.test(data)
    ? [{ type: data.charAt(0), body: data.slice(5), start: 0 }]
    : messages;
}

function describeRequests(messages: readonly WireMessage[]): DecodedMessage | undefined {
  const statements: string[] = [];
  let parsed: string | undefined;
  for (const { type, body } of messages) {
    const reader = new BodyReader(body);
    if (type === "Q") statements.push(new Statement(reader.text()).operation);
    else if (type === "P") [, parsed] = [reader.text(), reader.text()];
    else if (type === "p") return { kind: "password", text: "password", isReply: false };
    else if (type === "X" && statements.length === 0) return { kind: "goodbye", text: "goodbye", isReply: false };
    else if (type === "B") {
      // One segment does not show the text of a statement that was prepared earlier.
      const { statement, values } = parseBind(body);
      statements.push(new Statement(parsed ?? `EXECUTE ${statement}`, values).operation);
      parsed = undefined;
    }
  }
  if (parsed !== undefined) statements.push(`PREPARE ${new Statement(parsed).operation}`);
  const [first] = statements;
  if (first === undefined) return undefined;
  const more = statements.length > 1 ? ` and ${statements.length - 1} more` : "";
  return {
    kind: /^\w*/.exec(first)?.[0].toUpperCase() || "query",
    text: truncate(first, TEXT_MAX) + more,
    isReply: false,
  };
}

function describeReplies(messages: readonly WireMessage[]): DecodedMessage | undefined {
  const reply = (kind: string, text = kind): DecodedMessage => ({
    kind,
    text: truncate(`→ ${text}`, TEXT_MAX),
    isReply: true,
  });
  const bodies = (wanted: string): string[] => messages.flatMap(({ type, body }) => (type === wanted ? body : []));
  // A client's Execute, Close and Describe have the letters of a server's messages.
  const [error] = bodies("E").filter((body) => /^S[A-Z]+\0V/.test(body));
  if (error !== undefined) {
    const { sqlstate, message } = parseError(error);
    return reply(sqlstate, `${sqlstate} ${message}`);
  }
  const isReady = bodies("Z").length > 0;
  const tags = bodies("C").flatMap((body) => /^([A-Z]{2}[A-Z \d]*)\0$/.exec(body)?.[1] ?? []);
  const rows = bodies("D")
    .filter((body) => !/^[SP]/.test(body))
    .slice(0, ROWS_MAX);
  if (tags.length > 0 || rows.length > 0) {
    const text = describeResult(
      tags,
      rows.map((body) => formatValues(parseDataRow(body))),
    );
    return reply(tags.at(-1)?.replace(/( \d+)+$/, "") ?? "rows", text);
  }
  const [notification] = bodies("A");
  if (notification !== undefined) {
    const reader = new BodyReader(notification.slice(4));
    return reply("notification", `notification ${reader.text()} ${reader.text()}`.trimEnd());
  }
  if (bodies("R").length > 0) return reply(isReady ? "connected" : "authentication");
  return bodies("1").length > 0 ? reply("prepared") : isReady ? reply("ready") : undefined;
}
