// What a command would do to a lock, if its key is one. A script is known by the commands in its text, so no library is named.
import { sha1 } from "../../../../programs/redis/digests.ts";
import type { Micros } from "../../../../trace/record.ts";
import type { Command } from "../call-reader.ts";

export interface LockCommand {
  /** `take` sets a key only if it is absent. `overwrite` changes it whatever it holds. */
  readonly action: "take" | "renew" | "release" | "overwrite";
  readonly keys: readonly string[];
  /** The value that it sets. */
  readonly value?: string | undefined;
  readonly ttl?: Micros | undefined;
  /** Of a script that acts only if the key has a certain value: its arguments, of which that is one. */
  readonly proofs?: readonly string[];
}

/** The places of a script's inputs, counted from 1. Without `key`, it acts on all its keys. */
interface Script {
  readonly action: "take" | "renew" | "release";
  readonly key: number | undefined;
  readonly value: number | undefined;
  readonly ttl: { readonly argument: number | undefined; readonly literal: number; readonly unit: Micros };
}

/** Microseconds in the unit of an option or a command. */
const UNITS = new Map([
  ...["PX", "PEXPIRE", "PSETEX"].map((word) => [word, 1_000] as const),
  ...["EX", "EXPIRE", "SETEX"].map((word) => [word, 1_000_000] as const),
]);
const OVERWRITING = /^(P?SETEX|GETSET|APPEND|INCR\w*|DECR\w*)$/;
/** A script with any other command does more than locking, as that of a queue does. It may count its grants, or announce a release. */
const LOCKING = /^(GET|EXISTS|SET(NX)?|P?SETEX|P?EXPIRE|DEL|UNLINK|INCR|PUBLISH)$/;
/** The scripts of locks have a few hundred characters. */
const SCRIPT_LENGTH_MAX = 4_000;

export class LockCommands {
  /** By text and by SHA-1; `undefined` for a script of another kind. */
  readonly #scripts = new Map<string, Script | undefined>();

  read({ name, args }: Command): LockCommand | undefined {
    switch (name) {
      case "SET": {
        const options = args.slice(2).map((word) => word.toUpperCase());
        const at = options.findIndex((word) => UNITS.has(word));
        const action = options.includes("NX") ? "take" : "overwrite";
        return {
          action,
          keys: args.slice(0, 1),
          value: args[1],
          ttl: toTtl(options[at + 1], UNITS.get(options[at] ?? "")),
        };
      }
      case "SETNX":
        return { action: "take", keys: args.slice(0, 1), value: args[1] };
      case "EXPIRE":
      case "PEXPIRE":
        return { action: "renew", keys: args.slice(0, 1), ttl: toTtl(args[1], UNITS.get(name)) };
      case "DEL":
      case "UNLINK":
        return { action: "release", keys: args };
      case "SCRIPT":
        return void this.#learn(args[1] ?? "");
      case "EVAL":
        return bindScript(this.#learn(args[0] ?? ""), args);
      case "EVALSHA":
        return bindScript(this.#scripts.get(args[0]?.toLowerCase() ?? ""), args);
      default:
        return OVERWRITING.test(name) ? { action: "overwrite", keys: args.slice(0, 1) } : undefined;
    }
  }

  #learn(text: string): Script | undefined {
    if (text.length <= SCRIPT_LENGTH_MAX && !this.#scripts.has(text)) {
      const script = readScript(text.replace(/--.*/g, ""));
      this.#scripts.set(text, script).set(sha1(text), script);
    }
    return this.#scripts.get(text);
  }
}

function toTtl(amount: string | number | undefined, unit = 0): Micros | undefined {
  const ttl = Number(amount) * unit;
  return ttl > 0 ? ttl : undefined;
}

function bindScript(script: Script | undefined, args: readonly string[]): LockCommand | undefined {
  if (script === undefined) return undefined;
  const { action, key, value = 0, ttl } = script;
  const keys = args.slice(2, 2 + Number(args[1]));
  const values = args.slice(2 + keys.length);
  return {
    action,
    keys: key === undefined ? keys : keys.slice(key - 1, key),
    value: values[value - 1],
    ttl: toTtl(ttl.argument === undefined ? ttl.literal : values[ttl.argument - 1], ttl.unit),
    ...(action !== "take" && { proofs: values }),
  };
}

function readScript(text: string): Script | undefined {
  const calls = listScriptCalls(text);
  if (!calls.every(([name = ""]) => LOCKING.test(name))) return undefined;
  const find = (name: RegExp): string[] | undefined => calls.find(([first = ""]) => name.test(first));
  const set = find(/SET/);
  const remove = find(/DEL|UNLINK/);
  const expire = find(/EXPIRE/);
  const key = findInput((set ?? remove ?? expire)?.[1], "KEYS");
  const value = findInput(set?.[set[0]?.endsWith("EX") === true ? 3 : 2], "ARGV");
  // A rate limiter sets a constant, or counts in the same key.
  if (set !== undefined && (value === undefined || remove !== undefined)) return undefined;
  if (calls.some(([name, counter]) => name === "INCR" && findInput(counter, "KEYS") === key)) return undefined;

  const timed = calls.find((words) => words.some((word) => UNITS.has(word))) ?? [];
  const at = timed.findIndex((word) => UNITS.has(word));
  const amount = timed[at === 0 ? 2 : at + 1];
  const ttl = { argument: findInput(amount, "ARGV"), literal: Number(amount), unit: UNITS.get(timed[at] ?? "") ?? 0 };
  const isExclusive = calls.some((words) => words.includes("NX") || /SETNX|EXISTS/.test(words[0] ?? ""));
  if (set !== undefined && isExclusive) return { action: "take", key, value, ttl };
  if (find(/GET/) === undefined || !/[=~]=/.test(text)) return undefined;
  if (remove !== undefined) return { action: "release", key, value, ttl };
  return at < 0 ? undefined : { action: "renew", key, value, ttl };
}

/** The arguments of each `redis.call`, in capitals and without quotes. A local name for an input is replaced by that input. */
function listScriptCalls(text: string): string[][] {
  const plain = text.replace(/\bto(?:number|string)\(([\w[\]]+)\)/g, "$1");
  const splitList = (list = ""): string[] => list.split(",").map((word) => word.trim());
  const inputs = new Map<string, string | undefined>();
  for (const [, names, values] of plain.matchAll(/\blocal ([\w ,]+)=((?:[ ,]*(?:KEYS|ARGV)\[\d+\])+)/g))
    for (const [i, name] of splitList(names).entries()) inputs.set(name, splitList(values)[i]);
  return [...plain.matchAll(/\b(?:redis|server)\.p?call\s*\(([^()]*)/g)].map(([, list]) =>
    splitList(list).map((word) => inputs.get(word) ?? word.replace(/["']/g, "").toUpperCase()),
  );
}

function findInput(word: string | undefined, table: "KEYS" | "ARGV"): number | undefined {
  const [, name, index] = /^(KEYS|ARGV)\[(\d+)\]$/.exec(word ?? "") ?? [];
  return name === table ? Number(index) : undefined;
}
