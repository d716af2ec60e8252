// Notices tests that change MySQL, MongoDB or Redis directly. No step repeats such a write, so `record` names it.
import net, { type Socket } from "node:net";
import type { Missed } from "../events.ts";
import { beforeCall, handling, log } from "./log.ts";

type Write = Omit<Missed, "type">;

/** The beginning of a message names its command. */
const HEAD_BYTES = 300;
const OP_MSG = 2_013;
/* eslint-disable no-control-regex -- These protocols are binary. */
/** COM_QUERY or COM_STMT_PREPARE as the first packet of an exchange, with or without the count of query attributes. */
const MYSQL_WRITE =
  /^...\0[\x03\x16](?:\0\x01)?\s*(INSERT|REPLACE|UPDATE|DELETE|TRUNCATE)\s+(?:(?:IGNORE|INTO|FROM|TABLE)\s+)*([\w`.]+)/is;
/** The first element of the command's document. */
const MONGODB_WRITE = /^.{20}\0.{4}(?:\x02(insert|update|delete|findAndModify|drop)\0.{4}([^\0]+)|.(dropDatabase)\0)/s;
/* eslint-enable no-control-regex */
const REDIS_WRITE = /^\*\d+\r\n\$\d+\r\n([HM]?SET(?:EX|NX)?|HMSET|[LR]PUSH|[SZX]ADD|DEL|FLUSH(?:DB|ALL))\r\n/i;

export function tapOtherStores(): void {
  const seen = new Set<string>();
  beforeCall(net.Socket.prototype, "write", (_: Socket, chunk) => {
    const write = handling.getStore() === undefined ? findWrite(chunk) : undefined;
    if (write === undefined || seen.has(`${write.store} ${write.text}`)) return;
    seen.add(`${write.store} ${write.text}`);
    log({ type: "missed", ...write });
  });
}

function findWrite(chunk: unknown): Write | undefined {
  const bytes = ArrayBuffer.isView(chunk) ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength) : undefined;
  const head =
    typeof chunk === "string" ? chunk.slice(0, HEAD_BYTES) : (bytes?.toString("latin1", 0, HEAD_BYTES) ?? "");
  const redis = REDIS_WRITE.exec(head)?.[1];
  if (redis !== undefined) return { store: "Redis", text: redis.toUpperCase() };
  const [, verb, table = ""] = MYSQL_WRITE.exec(head) ?? [];
  if (verb !== undefined) return { store: "MySQL", text: `${verb.toUpperCase()} ${table.replaceAll("`", "")}` };
  const found = MONGODB_WRITE.exec(head);
  if (found === null || bytes?.readInt32LE(12) !== OP_MSG) return undefined;
  return { store: "MongoDB", text: found.slice(1).filter(Boolean).join(" ") };
}
