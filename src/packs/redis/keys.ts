// The keys of commands, and their shapes.
import type { Footprint } from "../../trace/calls/call.ts";

const ALL_ARGUMENTS = /^(DEL|UNLINK|MGET|EXISTS|WATCH|S(UNION|INTER|DIFF)(STORE)?)$/;
const FIRST_TWO = /^(RENAME(NX)?|B?LMOVE|B?RPOPLPUSH|SMOVE|COPY)$/;
const NO_KEY = /^(EXEC|DISCARD|UNWATCH|[PS]?(UN)?SUBSCRIBE|S?PUBLISH|TIME|DBSIZE|WAIT)$/;
const ANY_KEY = /^(KEYS|SCAN|FLUSH(DB|ALL))$/;
/** Commands whose effect and answer do not depend on what the key held. */
const BLIND = /^(P?SETEX|MSET|HMSET|[LR]PUSH|XADD)$/;

/** Replaces the parts of a key that look like an id, an address or a token by `*`. */
export function findKeyShape(key: string): string {
  return key.replace(/[^/:\s]+/g, (part) =>
    (/[\d@]/.test(part) && !/^v\d+$/.test(part)) || part.length > 19 ? "*" : part,
  );
}

export function findFootprint(name: string, args: readonly string[], isRead: boolean): Footprint {
  const shapes = ANY_KEY.test(name) ? ["*"] : [...new Set(listKeys(name, args).map(findKeyShape))];
  return { reads: BLIND.test(name) ? [] : shapes, writes: isRead ? [] : shapes };
}

function listKeys(name: string, args: readonly string[]): readonly string[] {
  if (NO_KEY.test(name)) return [];
  if (/^(EVAL|FCALL)/.test(name)) return args.slice(2, 2 + Number(args[1]));
  if (/^MSET/.test(name)) return args.filter((_, i) => i % 2 === 0);
  if (/^B([LR]POP|ZPOP)/.test(name)) return args.slice(0, -1);
  if (/^XREAD/.test(name)) {
    const rest = args.slice(args.findIndex((word) => word.toUpperCase() === "STREAMS") + 1);
    return rest.slice(0, rest.length / 2);
  }
  return ALL_ARGUMENTS.test(name) ? args : args.slice(0, FIRST_TWO.test(name) ? 2 : 1);
}
