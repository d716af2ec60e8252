import { EVERY_PLACE, type Access } from "../../../trace/calls/access.ts";
import { findKeyShape, listKeys } from "./keys.ts";

/** Commands whose second argument is a field or a member. */
const WITH_MEMBER = /^(H(GET|SETNX|EXISTS|INCRBY(FLOAT)?)|S(ADD|REM|ISMEMBER)|Z(REM|SCORE|RANK)|HDEL|[LR]PUSH)$/;
const INSERT = /^(SADD|H?SETNX|[LR]PUSHX?|XADD|ZADD|S?PUBLISH)$/;
const DELETE = /^(DEL|UNLINK|GETDEL|[SLZ]REM\w*|[HX]DEL|B?[LRS]POP|B?ZPOPM(IN|AX)|LTRIM|XACK)$/;
const MOVE = /^(B?LMOVE|B?RPOPLPUSH|SMOVE|RENAME(NX)?)$/;
const COMPUTED = /^([HZ]?INCR\w*|DECR\w*|APPEND|SETBIT|SETRANGE)$/;
/** Commands that change or watch a key, but none of its values. */
const NO_DATA = /^(P?EXPIRE(AT)?|PERSIST|WATCH)$/;
/** Commands whose effect and answer do not depend on what the key held. */
const BLIND = /^(P?SETEX|MSET|HMSET|[LR]PUSH|XADD|S?PUBLISH)$/;

type Use = Omit<Access, "name">;

export interface RedisCommand {
  readonly name: string;
  readonly args: readonly string[];
  readonly isRead: boolean;
}

/** The keys that a command uses. A hash is one row, and a set or list has a row for each member. */
export function findAccesses(command: RedisCommand): Access[] {
  const { name, args, isRead } = command;
  const keys = listKeys(name, args);
  if (keys === undefined) return [{ name: EVERY_PLACE, mode: isRead ? "read" : "unknown" }];
  const dependsOnRows = !BLIND.test(name);
  return keys.map((key, index) => ({
    name: key,
    place: findKeyShape(key),
    dependsOnRows,
    ...describeUse(command, index),
  }));
}

/** @param index  The position of the key among those of the command. */
function describeUse({ name, args, isRead }: RedisCommand, index: number): Use {
  const [, second = "", third = ""] = args;
  if (NO_DATA.test(name)) return isRead ? { mode: "read", columns: [] } : { mode: "update", sets: {} };
  if (MOVE.test(name)) return { mode: index === 0 ? "delete" : "insert" };
  if (name === "HSET" || name === "HMSET") {
    const fields = args.flatMap((field, i) => (i % 2 === 1 ? [[field, args[i + 1] ?? ""] as const] : []));
    return { mode: "update", sets: Object.fromEntries(fields) };
  }
  if (name === "HGET" || name === "HMGET") return { mode: "read", columns: args.slice(1) };
  if (COMPUTED.test(name)) return { mode: "update", sets: { [name.startsWith("H") ? second : "value"]: null } };
  if (name === "MSET") return { mode: "update", sets: { value: args[2 * index + 1] ?? "" } };
  const isNew = name === "SET" && args.slice(2).some((word) => word.toUpperCase() === "NX");
  if (/^(SET|GETSET|P?SETEX)$/.test(name) && !isNew)
    return { mode: "update", sets: { value: name.endsWith("EX") ? third : second } };
  const rows = WITH_MEMBER.test(name) && { where: { member: [second] } };
  if (isRead || name === "GETEX") return { mode: "read", ...rows };
  if (name === "XADD") return { mode: "insert", isAppend: true };
  if (isNew || INSERT.test(name)) return { mode: "insert", ...rows };
  return { mode: DELETE.test(name) ? "delete" : "unknown", ...rows };
}
