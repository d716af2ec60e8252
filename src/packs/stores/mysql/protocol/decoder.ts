import { truncate, type DecodedMessage, type Decoder } from "../../../../trace/decoder.ts";
import { listAnswerFields, readRows } from "../../sql/values.ts";
import { MysqlCallReader } from "./call-reader.ts";
import { COMMAND, LOGIN_HEAD, PacketParser, parseError, parseGreeting, parseLogin } from "./packets.ts";
import { PayloadReader, readInteger, type Packet } from "./packets.ts";
import { parseQuery } from "./rows.ts";
import { Statement } from "./statement.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/* eslint-disable no-control-regex -- The protocol is binary. */
/** The first or second packet of a client, with its capabilities, its limit on packets, its character set and the filler. */
const LOGIN = /^[^]{2}\0[\x01\x02][^]{9}\0{19}/;
const GREETING = /^\n\d+\.\d+\.\d+[ -~]*\0/;
/** A statement that is longer than its segment. */
const LONG_STATEMENT = /^[^]{3}\0(\x03(\0\x01)?|\x16)[^\0]{200}/;
/** Other commands. The patterns are strict, since a message of PostgreSQL can look like a packet. */
const COMMANDS: readonly (readonly [string, RegExp])[] = [
  ["goodbye", /^\x01$/],
  ["PING", /^\x0e$/],
  ["RESET", /^\x1f$/],
  ["CLOSE", /^\x19[^]{4}$/],
  ["EXECUTE", /^(\x17[^]{5}\x01\0\0\0|\xfa[^]{4}[\0\x40\x80\xc0]\0)/],
];
/** The number of columns, and the start of the first one. */
const ROWS = /^[\x01-\x03]\0\0\x01[^]{1,3}[^]{2}\0\x02\x03def/;
/* eslint-enable no-control-regex */
/** Length of a statement on the page, whose search reads it. */
const TEXT_MAX = 300;

export const mysqlDecoder: Decoder = {
  protocol: "mysql",
  describe(data) {
    if (ROWS.test(data)) return reply("rows");
    const parser = new PacketParser();
    const packets: Packet[] = [];
    parser.push(data);
    for (let packet = parser.next(); packet !== undefined; packet = parser.next()) packets.push(packet);
    const [first] = packets;
    if (LOGIN.test(data) && first !== undefined) return describeLogin(first.payload);
    if (first === undefined) return LONG_STATEMENT.test(data) ? describeCommand(data.slice(4)) : undefined;
    if (parser.takeRest() !== "") return undefined;
    if (GREETING.test(first.payload)) return reply("greeting", `greeting ${parseGreeting(first.payload).version}`);
    if (first.sequence === 0 && !first.payload.startsWith("\xff")) return describeCommand(first.payload);
    return describeReply(packets);
  },
  readCalls: (opening) => (LOGIN.test(opening) ? new MysqlCallReader() : undefined),
  remedies: {
    "lost-update":
      "Read with `FOR UPDATE`, or change the value in one statement: `SET x = x - ?`. A plain read under `REPEATABLE READ` locks nothing.",
    "check-then-insert": "Let the database decide: a unique key, with `INSERT IGNORE` or `ON DUPLICATE KEY UPDATE`.",
    "check-then-act": "Check and write in one step: `UPDATE … WHERE` with the condition, or a read with `FOR UPDATE`.",
    "write-skew":
      "Lock the rows of the check, or their common parent, with `FOR UPDATE` before any plain read. `REPEATABLE READ` does not prevent this.",
    deadlock: "Take the locks in one order, such as that of the ids, and retry the whole transaction after error 1213.",
    "read-before-commit": "Start the dependent work after the `COMMIT`, or do it in the same transaction.",
    "split-transaction":
      "Send all statements of a transaction through one connection from `getConnection`, and none through the pool.",
    "open-transaction":
      "End the transaction on every path, with `COMMIT` or `ROLLBACK`, before its connection is released.",
  },
  readRows,
  listAnswerFields,
};

function request(kind: string, text = kind): DecodedMessage {
  return { kind, text: truncate(text, TEXT_MAX), isReply: false };
}

function reply(kind: string, text = kind): DecodedMessage {
  return { kind, text: truncate(`→ ${text}`, TEXT_MAX), isReply: true };
}

function describeLogin(payload: string): DecodedMessage {
  if (payload.length === LOGIN_HEAD) return request("SSL");
  const { user, database } = parseLogin(payload);
  return request("CONNECT", `CONNECT ${user}${database === "" ? "" : `@${database}`}`);
}

/** One segment does not show the text of a statement that was prepared earlier. */
function describeCommand(payload: string): DecodedMessage | undefined {
  const command = payload.charCodeAt(0);
  if (command === COMMAND.prepare && !payload.includes("\0"))
    return request("PREPARE", `PREPARE ${new Statement(decodeUtf8(payload.slice(1))).operation}`);
  const [name] = COMMANDS.find(([, pattern]) => pattern.test(payload)) ?? [];
  if (command !== COMMAND.query) return name === undefined ? undefined : request(name);
  const { verb, operation } = new Statement(parseQuery(payload));
  return request(verb || "query", operation);
}

function describeReply(packets: readonly Packet[]): DecodedMessage | undefined {
  const { sequence = 0, payload = "" } = packets.at(-1) ?? {};
  if (/^\xff[^]{2}[ -~]{6}/.test(payload)) {
    const { errno, message } = parseError(payload);
    return reply(`${errno}`, `${errno} ${message}`);
  }
  const first = packets[0] as Packet;
  // The later packets of a log-in may hold a password.
  if (first.sequence > 1 && first.sequence < 9 && packets.length <= 2)
    return payload.startsWith("\0\0\0")
      ? reply("connected")
      : { ...request("authentication"), isReply: /^[\x01\xfe][^]/.test(payload) }; // eslint-disable-line no-control-regex -- The protocol is binary.
  if (first.sequence !== 1) return undefined;
  if (!first.payload.startsWith("\0")) return sequence > 1 && first.payload.length <= 3 ? reply("rows") : undefined;
  if (first.payload.length === 12 && (packets.length > 1 || readInteger(first.payload, 5, 4) === 0))
    return reply("prepared");
  const count = new PayloadReader(payload, 1).count();
  return reply("OK", count === 0 || !payload.startsWith("\0") ? "OK" : `OK, ${count} ${count === 1 ? "row" : "rows"}`);
}
