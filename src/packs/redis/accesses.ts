import type { Access } from "../../trace/calls/access.ts";

/** Commands whose second argument is a field or a member. */
const WITH_MEMBER = /^(H(GET|SETNX|EXISTS|INCRBY(FLOAT)?)|S(ADD|REM|ISMEMBER)|Z(REM|SCORE|RANK)|HDEL|[LR]PUSH)$/;
const INSERT = /^(SADD|H?SETNX|[LR]PUSHX?|XADD|ZADD|S?PUBLISH)$/;
const DELETE = /^(DEL|UNLINK|GETDEL|[SLZ]REM\w*|[HX]DEL|B?[LRS]POP|B?ZPOPM(IN|AX)|LTRIM|XACK)$/;
const MOVE = /^(B?LMOVE|B?RPOPLPUSH|SMOVE|RENAME(NX)?)$/;
const COMPUTED = /^([HZ]?INCR\w*|DECR\w*|APPEND|SETBIT|SETRANGE)$/;
const NO_DATA = /^(P?EXPIRE(AT)?|PERSIST|(UN)?WATCH|[PS]?(UN)?SUBSCRIBE|WAIT)$/;

/** The keys that a command uses. A hash is one row, and a set or list has a row for each member. */
export function findAccesses(name: string, args: readonly string[], isRead: boolean): Access[] {
  const [key, second = "", third = ""] = args;
  if (key === undefined || NO_DATA.test(name)) return [];
  const each = (keys: readonly string[], mode: Access["mode"]): Access[] => keys.map((one) => ({ name: one, mode }));
  if (/^(EVAL|FCALL)/.test(name)) return each(args.slice(2, 2 + Number(second)), isRead ? "read" : "unknown");
  if (/^(MGET|EXISTS|DEL|UNLINK)$/.test(name)) return each(args, isRead ? "read" : "delete");
  if (MOVE.test(name)) return [...each([key], "delete"), ...each([second], "insert")];
  if (name === "HSET" || name === "HMSET") {
    const fields = args.flatMap((field, i) => (i % 2 === 1 ? [[field, args[i + 1] ?? ""] as const] : []));
    return [{ name: key, mode: "update", sets: Object.fromEntries(fields) }];
  }
  if (name === "HGET" || name === "HMGET") return [{ name: key, mode: "read", columns: args.slice(1) }];
  if (COMPUTED.test(name))
    return [{ name: key, mode: "update", sets: { [name.startsWith("H") ? second : "value"]: null } }];
  const isNew = name === "SET" && args.slice(2).some((word) => word.toUpperCase() === "NX");
  if (/^(SET|GETSET|P?SETEX)$/.test(name) && !isNew)
    return [{ name: key, mode: "update", sets: { value: name.endsWith("EX") ? third : second } }];
  const mode =
    isRead || name === "GETEX"
      ? "read"
      : isNew || INSERT.test(name)
        ? "insert"
        : DELETE.test(name)
          ? "delete"
          : "unknown";
  return [{ name: key, mode, ...(WITH_MEMBER.test(name) && { where: { member: [second] } }) }];
}
