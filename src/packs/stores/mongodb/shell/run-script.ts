// The everyday part of mongosh, for `init` and `finally`. A script is JavaScript whose commands return at once.
//
// Models: `db`, collections, cursors, the types of BSON, and the variables of Docker's image.
// Omits: files, modules, sessions and the administration of a replica set. The clock does not advance.
import { types } from "node:util";
import { createContext, runInContext } from "node:vm";
import { DEFAULT_DATABASE, type MongodbConfig } from "../config.ts";
import { loadBson, type Document } from "../protocol/bson.ts";
import { findError } from "../protocol/replies.ts";
import { refuseExtras, type Methods } from "./arguments.ts";
import { Cursor, type Run } from "./cursor.ts";
import { createDatabase } from "./database.ts";

/** Real time after which a script counts as endless. */
const TIMEOUT_MS = 120_000;
const FILE = "mongosh-script";

/** Gives a context a fixed clock, and the same random numbers each time. */
const PRELUDE = `
  Date = new Proxy(Date, {
    construct: (Real, args) => new Real(...(args.length === 0 ? [__nowMs] : args)),
    apply: (Real) => new Real(__nowMs).toString(),
  });
  Date.now = () => __nowMs;
  Math.random = () => (__seed = (__seed * 48271) % 2147483647) / 2147483647;
  function ISODate(text = __nowMs) {
    const date = new Date(/^[\\d-]+[T ][\\d:.]+$/.test(text) ? text.replace(" ", "T") + "Z" : text);
    if (Number.isNaN(date.getTime())) throw new Error(JSON.stringify(text) + " is not a valid ISODate");
    return date;
  }`;

export interface ScriptOptions {
  readonly config: MongodbConfig;
  /** The database of `db`. Default: that of the config. */
  readonly database?: string | undefined;
  /** Sends a command with its `$db`, and returns the reply. */
  readonly send: Run;
  /** Wall time, ms since the Unix epoch. */
  readonly nowMs: number;
  /** Scripts with different numbers generate different ids. */
  readonly number: number;
}

export type ScriptResult =
  | { readonly value: unknown; readonly error?: undefined }
  | { readonly error: string; readonly line: number | undefined };

class Quit extends Error {}

/** @returns the value of the last statement, with the documents of a cursor as a list. */
export function runScript(text: string, options: ScriptOptions): ScriptResult {
  const context = createContext(createGlobals(options), { microtaskMode: "afterEvaluate" });
  const evaluate = (code: string): unknown => runInContext(code, context, { filename: FILE, timeout: TIMEOUT_MS });
  try {
    runInContext(PRELUDE, context);
    // In the shell, `use shop` is a command of its own.
    let value = evaluate(text.replace(/^([ \t]*)use[ \t]+([\w-]+)[ \t]*;?[ \t]*$/gm, '$1use("$2");'));
    if (types.isPromise(value)) {
      context["__promise"] = value;
      evaluate(
        "var __end; __promise.then((value) => (__end = () => value), (error) => (__end = () => { throw error; }))",
      );
      value = evaluate("__end()");
    }
    return { value: value instanceof Cursor ? value.toArray() : value };
  } catch (error) {
    if (error instanceof Quit) return { value: null };
    const { message = String(error), stack = "" } = Error.isError(error) ? error : {};
    const line = new RegExp(`${FILE}:(\\d+)`).exec(stack)?.[1];
    return { error: message, line: line === undefined ? undefined : Number(line) };
  }
}

/** @throws with the `code` and `codeName` of the server's error, which a script may test. */
export function checkReply(reply: Document): Document {
  const error = findError(reply);
  if (error === undefined) return reply;
  throw Object.assign(new Error(`${error.message} (${error.name})`), { code: error.code, codeName: error.name });
}

function createGlobals({ config, database, send, nowMs, number }: ScriptOptions): Record<string, unknown> {
  const { user, password, database: usual = DEFAULT_DATABASE } = config;
  const { createId, ...bsonTypes } = createTypes(nowMs, number);
  const run: Run = (command) => checkReply(send(command));
  const open = (name: string): object => createDatabase(name, { run, createId });
  const ignore = (): void => undefined;
  const refuse = (name: string) => (): never => {
    throw new Error(
      `${name}() cannot run, because a script has no files. List the other file in init, or copy its text`,
    );
  };
  const account = user !== undefined && {
    MONGO_INITDB_ROOT_USERNAME: user,
    MONGO_INITDB_ROOT_PASSWORD: `${password ?? ""}`,
  };
  const globals: Record<string, unknown> = {
    ...bsonTypes,
    ...Object.fromEntries(["require", "load", "cat"].map((name) => [name, refuse(name)])),
    ...Object.fromEntries(["print", "printjson", "sleep", "disableTelemetry"].map((name) => [name, ignore])),
    __nowMs: nowMs,
    __seed: 1_234_567 + number,
    console: { log: ignore, info: ignore, warn: ignore, error: ignore },
    process: { env: { MONGO_INITDB_DATABASE: usual, ...account } },
    db: open(database ?? usual),
    use: (name: string) => void (globals["db"] = open(name)),
    connect: (url: string) => open(/^(?:\w+:\/\/)?[^/]*\/([^?]+)/.exec(url)?.[1] ?? DEFAULT_DATABASE),
    Mongo: function () {
      return { getDB: refuseExtras("getDB", open) };
    },
    // Faultline has set up the replica set.
    rs: { initiate: () => ({ ok: 1 }), status: () => run({ replSetGetStatus: 1, $db: "admin" }) },
    quit: (code = 0) => {
      throw code === 0 ? new Quit() : new Error(`the script ended with quit(${code})`);
    },
  };
  return globals;
}

/** The constructors of BSON's types, which work with and without `new`. */
function createTypes(nowMs: number, number: number): Record<string, unknown> & { readonly createId: () => unknown } {
  const { Binary, Decimal128, Double, EJSON, Int32, Long, ObjectId, Timestamp, UUID } = loadBson();
  const toHex = (value: number, length: number): string => value.toString(16).padStart(length, "0");
  let count = 0;
  const createDigits = (): string => toHex(Math.floor(nowMs / 1_000), 8) + `f${toHex(number, 7)}${toHex(++count, 8)}`;
  const constructors: Methods = {
    ObjectId: (digits?: string) => new ObjectId(digits ?? createDigits()),
    UUID: (digits?: string) => new UUID(digits ?? `000000000000400080${createDigits().slice(10)}`),
    "NumberInt Int32": (value?: string | number) => new Int32(value ?? 0),
    "NumberLong Long": (value?: string | number) => Long.fromString(`${value ?? 0}`),
    "NumberDecimal Decimal128": (value?: string | number) => Decimal128.fromString(`${value ?? 0}`),
    Double: (value: number) => new Double(value),
    BinData: (type: number, base64: string) => Binary.createFromBase64(base64, type),
    Timestamp: (t?: number | { t: number; i: number }, i?: number) =>
      new Timestamp(typeof t === "object" ? t : { t: t ?? 0, i: i ?? 0 }),
  };
  const named = Object.entries(constructors).flatMap(([names, create]) =>
    names.split(" ").map((name) => [name, refuseExtras(name, create)]),
  );
  return { ...(Object.fromEntries(named) as object), EJSON, createId: () => new ObjectId(createDigits()) };
}
