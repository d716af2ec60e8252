import type { LuaStack } from "../../lua/lua-stack.ts";
import {
  as2,
  Double,
  ErrorReply,
  isList,
  MapReply,
  NO_ARRAY,
  Pairs,
  type Reply,
  SetReply,
  Several,
  Status,
  Table,
} from "../resp/reply.ts";
import { formatDouble } from "../resp/numbers.ts";

const INT64_LIMIT = 9_223_372_036_854_775_808;

/** Pushes a reply as `redis.call` returns it in this protocol version. */
export function pushReply(stack: LuaStack, reply: Reply, version: 2 | 3): void {
  if (typeof reply === "string") stack.pushText(reply);
  else if (typeof reply === "number") stack.pushNumber(reply);
  else if (typeof reply === "bigint") stack.pushNumber(Number(reply));
  else if (reply === null || reply === NO_ARRAY) pushNothing(stack, version);
  else if (isList(reply)) pushList(stack, reply, version);
  else if (reply instanceof Status) pushField(stack, "ok", reply.text);
  else if (reply instanceof ErrorReply) pushField(stack, "err", reply.text);
  else if (reply instanceof Several) pushList(stack, reply.replies, version);
  else if (version === 2) pushReply(stack, as2(reply), 2);
  else pushOf3(stack, reply);
}

function pushNothing(stack: LuaStack, version: 2 | 3): void {
  if (version === 3) stack.pushNil();
  else stack.pushBoolean(false);
}

function pushField(stack: LuaStack, name: string, text: string): void {
  stack.pushTable();
  stack.pushText(text);
  stack.setField(name);
}

function pushList(stack: LuaStack, elements: readonly Reply[], version: 2 | 3): void {
  stack.pushTable(elements.length);
  elements.forEach((element, i) => {
    pushReply(stack, element, version);
    stack.setElement(i + 1);
  });
}

/** Types that only RESP3 has are tables with one field, named after the type. */
function pushOf3(stack: LuaStack, reply: Exclude<Reply, string | number | bigint | null | readonly Reply[]>): void {
  if (reply instanceof Pairs || reply instanceof Table) {
    pushList(stack, reply.entries, 3);
    return;
  }
  stack.pushTable();
  if (reply instanceof Double) {
    stack.pushNumber(reply.value);
    stack.setField("double");
  } else if (reply instanceof MapReply || reply instanceof SetReply) {
    const entries =
      reply instanceof MapReply
        ? reply.entries
        : reply.members.map((member): [Reply, undefined] => [member, undefined]);
    stack.pushTable(entries.length);
    for (const [name, value] of entries) {
      pushReply(stack, name, 3);
      if (value === undefined) stack.pushBoolean(true);
      else pushReply(stack, value, 3);
      stack.setEntry();
    }
    stack.setField(reply instanceof MapReply ? "map" : "set");
  }
}

/** Converts a script's result into a reply. @param at  Index from 1. */
export function readReply(stack: LuaStack, at: number): Reply {
  switch (stack.typeOf(at)) {
    case "string":
      return stack.text(at);
    case "number":
      return toInteger(stack.number(at));
    case "boolean":
      return stack.boolean(at) ? 1 : null;
    case "table":
      return readTable(stack, at);
    default:
      return null;
  }
}

function readTable(stack: LuaStack, at: number): Reply {
  const error = textField(stack, at, "err");
  if (error !== undefined) return new ErrorReply(error);
  const ok = textField(stack, at, "ok");
  if (ok !== undefined) return new Status(ok.replace(/[\r\n]/g, " "));
  const other = readOf3(stack, at);
  if (other !== undefined) return other;
  const elements: Reply[] = [];
  for (let i = 1; ; i++) {
    stack.pushElement(at, i);
    const isEnd = stack.typeOf(-1) === "nil";
    if (!isEnd) elements.push(readReply(stack, stack.height));
    stack.height--;
    if (isEnd) return elements;
  }
}

function readOf3(stack: LuaStack, at: number): Reply | undefined {
  let reply: Reply | undefined;
  stack.pushField(at, "double");
  if (stack.typeOf(-1) === "number") reply = new Double(stack.number(-1));
  stack.height--;
  for (const name of ["map", "set"] as const) {
    stack.pushField(at, name);
    if (reply === undefined && stack.typeOf(-1) === "table") {
      const entries = readEntries(stack, stack.height);
      reply = name === "map" ? new MapReply(entries) : new SetReply(entries.map(([member]) => member));
    }
    stack.height--;
  }
  return reply;
}

function readEntries(stack: LuaStack, at: number): [Reply, Reply][] {
  const entries: [Reply, Reply][] = [];
  stack.pushNil();
  while (stack.next(at)) {
    const value = readReply(stack, stack.height);
    // A key that is a number must stay one, or the next would not be found.
    stack.height--;
    entries.push([readReply(stack, stack.height), value]);
  }
  return entries;
}

function textField(stack: LuaStack, at: number, name: string): string | undefined {
  stack.pushField(at, name);
  const text = stack.typeOf(-1) === "string" ? stack.text(-1) : undefined;
  stack.height--;
  return text;
}

/** Truncates a number, like C's cast to a 64-bit integer. */
function toInteger(value: number): number | bigint {
  if (!(Math.abs(value) < INT64_LIMIT)) return -9_223_372_036_854_775_808n;
  const whole = Math.trunc(value);
  return Number.isSafeInteger(whole) ? whole + 0 : BigInt(whole);
}

/** Reads a command argument from the stack; `undefined` for an invalid type. */
export function readWord(stack: LuaStack, at: number): string | undefined {
  const type = stack.typeOf(at);
  if (type === "string") return stack.text(at);
  if (type !== "number") return undefined;
  const number = stack.number(at);
  return Object.is(number, -0) ? "-0" : formatDouble(number);
}
