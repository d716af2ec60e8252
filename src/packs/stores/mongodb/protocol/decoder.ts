import type { RowValues } from "../../../../trace/calls/access.ts";
import { truncate, type DecodedMessage, type Decoder } from "../../../../trace/decoder.ts";
import { COUNT } from "./actions.ts";
import { readInt32 } from "./bson.ts";
import { MongodbCallReader } from "./call-reader.ts";
import { Command } from "./command.ts";
import { isMessageStart, parseMessage, readFirstName } from "./messages.ts";
import { describeReply } from "./replies.ts";

/** Length of a command on the page, whose search reads it. */
const TEXT_MAX = 300;
/** Messages with which drivers and members watch a member, by their first field. Their contents are never decoded. */
const UPKEEP: ReadonlyMap<string, string> = new Map([
  ...["hello", "isMaster", "ismaster", "helloOk", "topologyVersion"].map((name) => [name, "hello"] as const),
  ["replSetHeartbeat", "heartbeat"],
  ["replSetUpdatePosition", "position"],
]);

export const mongodbDecoder: Decoder = {
  protocol: "mongodb",
  describe: (data) => (isMessageStart(data) ? describeMessage(data) : undefined),
  readCalls: (opening) =>
    isMessageStart(opening) && readInt32(opening, 8) === 0 ? new MongodbCallReader() : undefined,
  remedies: {
    "lost-update":
      "Change the value in one command, as with `$inc`, or put the value that was read into the filter. In mongoose, set `optimisticConcurrency`.",
    "check-then-insert": "Let the database decide: a unique index, with an upsert or a handler for `E11000`.",
    "check-then-act": "Check and write in one step: `findOneAndUpdate` with the condition in its filter.",
    "write-skew": "Let both transactions also write one common document, so that one of them has a `WriteConflict`.",
    "split-transaction": "Pass the `session` to every call of a transaction.",
    "open-transaction": "Use `withTransaction`, which ends the transaction on every path.",
    "read-before-commit": "Start the dependent work after the commit, or do it in the same transaction.",
  },
  listAnswerFields({ details }) {
    const documents = (details?.["documents"] ?? []) as readonly RowValues[];
    return documents
      .flatMap(Object.entries<string | null>)
      .flatMap(([name, value]) => (value === null ? [] : { name, value }));
  },
  readRows({ details }, { result }) {
    const documents = (details?.["documents"] ?? []) as readonly RowValues[];
    return result === COUNT ? [{ count: documents[0]?.["n"] ?? "0" }] : documents;
  },
};

function describeMessage(data: string): DecodedMessage | undefined {
  const isReply = readInt32(data, 8) !== 0;
  const say = (kind: string, text = kind): DecodedMessage => ({
    kind,
    text: truncate(isReply ? `→ ${text}` : text, TEXT_MAX),
    isReply,
  });
  const name = readFirstName(data);
  if (name === undefined) return undefined;
  const upkeep = UPKEEP.get(name);
  if (upkeep !== undefined) return say(upkeep);
  const length = readInt32(data, 0);
  if (data.length < length) return isReply ? say("reply", `${length} bytes`) : say(name);
  const message = parseMessage(data.slice(0, length));
  if (!isReply) return say(name, new Command(message).operation);
  // The entries of the oplog repeat the data of the clients, whose secrets only their calls identify.
  const { kind, text } =
    "$oplogQueryData" in message.body ? { kind: "oplog", text: "oplog" } : describeReply(message.body);
  return say(kind, text);
}
