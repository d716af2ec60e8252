import { HashValue } from "../data/collections.ts";
import { ReplyError } from "../data/reply-error.ts";
import { parseFloat64, parseInt64, parseInteger } from "../resp/numbers.ts";
import { MapReply, OK, Pairs } from "../resp/reply.ts";
import { command, ONE_KEY, type Command, type Db } from "./command.ts";
import { Options } from "./options.ts";
import { randomElements } from "./elements.ts";
import { scanCollection } from "./scanning.ts";
import { addFloats, addIntegers } from "./strings.ts";

const NO_FIELDS: ReadonlyMap<string, string> = new Map();

function fieldsOf(db: Db, key: string): ReadonlyMap<string, string> {
  return db.read(key, HashValue)?.fields ?? NO_FIELDS;
}

export const HASH_COMMANDS: readonly Command[] = [
  command("hset -4 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) => setFields(db, key, words, "hset")),
  command("hmset -4 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) => {
    setFields(db, key, words, "hmset");
    return OK;
  }),
  command("hsetnx 4 write denyoom fast", ONE_KEY, ({ db }, [key, field, value]) =>
    fieldsOf(db, key).has(field) ? 0 : setFields(db, key, [field, value], "hsetnx"),
  ),
  command("hget 3 readonly fast", ONE_KEY, ({ db }, [key, field]) => fieldsOf(db, key).get(field) ?? null),
  command("hmget -3 readonly fast", ONE_KEY, ({ db }, [key, ...names]) => {
    const fields = fieldsOf(db, key);
    return names.map((name) => fields.get(name) ?? null);
  }),
  command("hgetall 2 readonly", ONE_KEY, ({ db }, [key]) => new MapReply(fieldsOf(db, key))),
  command("hkeys 2 readonly", ONE_KEY, ({ db }, [key]) => [...fieldsOf(db, key).keys()]),
  command("hvals 2 readonly", ONE_KEY, ({ db }, [key]) => [...fieldsOf(db, key).values()]),
  command("hlen 2 readonly fast", ONE_KEY, ({ db }, [key]) => fieldsOf(db, key).size),
  command("hexists 3 readonly fast", ONE_KEY, ({ db }, [key, field]) => (fieldsOf(db, key).has(field) ? 1 : 0)),
  command("hstrlen 3 readonly fast", ONE_KEY, ({ db }, [key, field]) => fieldsOf(db, key).get(field)?.length ?? 0),
  command("hdel -3 write fast", ONE_KEY, ({ db }, [key, ...names]) =>
    db.update(key, HashValue, (hash) => names.filter((name) => hash.delete(name)).length),
  ),
  command("hincrby 4 write denyoom fast", ONE_KEY, ({ db }, [key, field, text]) => {
    const by = parseInt64(text);
    const sum = addIntegers(fieldsOf(db, key).get(field) ?? "0", by, "ERR hash value is not an integer");
    setFields(db, key, [field, sum.toString()], "hincrby");
    return sum;
  }),
  command("hincrbyfloat 4 write denyoom fast", ONE_KEY, ({ db }, [key, field, by]) => {
    parseFloat64(by);
    const sum = addFloats(fieldsOf(db, key).get(field) ?? "0", by, "ERR hash value is not a float");
    setFields(db, key, [field, sum], "hincrbyfloat");
    return sum;
  }),
  command("hscan -3 readonly", ONE_KEY, ({ db }, [key, cursor, ...words]) => {
    const hash = db.read(key, HashValue);
    return scanCollection(hash, cursor, words, {
      names: () => hash?.fields.keys() ?? [],
      read: (name) => {
        const value = hash?.get(name);
        return value === undefined ? undefined : [name, value];
      },
    });
  }),
  command("hrandfield -2 readonly", ONE_KEY, ({ db, host }, [key, count, ...words]) => {
    const fields = [...fieldsOf(db, key)];
    // Without a count the reply is one field, not an array.
    if ((count as string | undefined) === undefined) return randomElements(fields, 1, host.random)[0]?.[0] ?? null;
    const options = new Options(words);
    const isWithValues = options.takes("WITHVALUES");
    options.end();
    const found = randomElements(fields, parseInteger(count), host.random);
    return isWithValues ? new Pairs(found) : found.map(([name]) => name);
  }),
];

/** @returns how many fields are new. */
function setFields(db: Db, key: string, words: readonly string[], command: string): number {
  if (words.length % 2 !== 0) throw new ReplyError(`ERR wrong number of arguments for '${command}' command`);
  return db.update(key, HashValue, (hash) => {
    let added = 0;
    for (let i = 0; i < words.length; i += 2) if (hash.set(words[i] as string, words[i + 1] as string)) added++;
    return added;
  });
}
