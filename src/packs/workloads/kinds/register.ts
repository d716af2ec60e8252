import { splitByKey, type ClientHistory } from "../../../history/client-operation.ts";
import type { Random } from "../../../ports/random.ts";
import type { Plain } from "../../../data/plain.ts";
import { writeOnceKeysField } from "../fields.ts";
import { chance, hasFailedToWrite, OK, REFUSED } from "../kind.ts";
import type { Attempt, Caller, Generator, GeneratorOptions, Kind, Request, Turn } from "../kind.ts";
import { parseBoolean, parseValue } from "../results.ts";
import { OverwriteGuard } from "./overwrite-guard.ts";
import { WriteOnceKeys } from "./write-once-keys.ts";

const PERCENT = {
  /** Of all operations. */
  read: 50,
  /** Of the changes. */
  cas: 40,
  delete: 10,
  /** Of the changes that would overwrite a key which must be read first. */
  newKeyInsteadOfRead: 50,
  overwriteUnread: 25,
};
/** A client at a node that is cut off spends most of its time in writes that time out. So each is followed by a row of reads. */
const READS_AFTER_FAILURE = 5;

export const register: Kind = {
  name: "register",
  functions: [
    { name: "write", parameters: ["key", "value"] },
    { name: "read", parameters: ["key"] },
    { name: "cas", aliases: ["compareAndSet"], parameters: ["key", "expected", "value"], isOptional: true },
    { name: "remove", aliases: ["delete", "del"], parameters: ["key"], isOptional: true },
  ],
  keys: 3,
  fields: { writeOnceKeys: writeOnceKeysField },
  toReplicaReads: dropSettledKeys,
  createGenerator: (options) => new RegisterGenerator(options),
};

class RegisterGenerator implements Generator {
  readonly #options: GeneratorOptions;
  readonly #firstKey: number;
  readonly #guard = new OverwriteGuard();
  readonly #writeOnce: WriteOnceKeys | undefined;
  /** The value that a client last saw in each key. A compare-and-set expects it, so that many succeed and some race. */
  readonly #seen = new Map<string, Plain>();
  /** Keys that an operation has used. */
  readonly #used = new Set<string>();
  /** For each client, its last node and the reads that it still makes after a write that did not succeed. */
  readonly #readRows = new Map<number, { readonly node: string; readonly left: number }>();
  /** For each prober, the key that it alone writes. */
  readonly #probeKeys = new Map<number, string>();
  #lastValue = 0;

  readonly probe = {
    write: ({ client }: Turn): Request => {
      const key = this.#findProbeKey(client);
      const value = ++this.#lastValue;
      this.#used.add(key);
      return { call: "write", arguments: [key, value], key, value };
    },
    read: ({ key }: Request): Request => this.#read(key as string),
  };

  constructor(options: GeneratorOptions) {
    const { keys, fields, usesZero } = options;
    this.#options = options;
    this.#firstKey = usesZero === true ? 0 : 1;
    // A client for a single register may ignore its key.
    if (fields.writeOnceKeys ?? keys > 1) this.#writeOnce = new WriteOnceKeys(this.#firstKey + keys);
  }

  next(turn: Turn): Request {
    const { random, node, last } = turn;
    const trial = this.#writeOnce?.continueTrial(turn, () => ++this.#lastValue);
    if (trial !== undefined) return trial;
    const readsLeft = this.#takeReadsLeft(turn);
    if (hasFailedToWrite(last)) return this.#read(last.request.key as string);
    const key = `${this.#firstKey + random.integer(1, this.#options.keys) - 1}`;
    this.#used.add(key);
    if (readsLeft > 0 || chance(random, PERCENT.read)) return this.#read(key);
    if (this.#guard.needsRead({ node, key })) return this.#avoidOverwrite(key, turn);
    if (this.#writeOnce?.isDue(random) === true) return this.#writeNewKey(this.#writeOnce, random);
    return this.#change(key, random);
  }

  onAttempt(attempt: Attempt): void {
    this.#guard.onAttempt(attempt);
    this.#writeOnce?.onAttempt(attempt);
  }

  async readAll(caller: Caller): Promise<string | undefined> {
    const values = [];
    for (const key of this.#used) {
      const { outcome, value } = await caller.perform(this.#read(key));
      if (outcome !== "ok") return undefined;
      values.push(value);
    }
    const missed = this.#writeOnce ? await this.#writeOnce.readBack(caller, (key) => this.#read(key)) : [];
    return missed && JSON.stringify([...values, ...missed]);
  }

  isWaiting(): boolean {
    return this.#writeOnce?.hasUnreadKeys === true;
  }

  /** On a key of the load, probes overwrite the evidence of a lost write. But not every client can create keys. */
  #findProbeKey(client: number): string {
    if (!this.#probeKeys.has(client) && this.#writeOnce?.isAvailable === true)
      this.#probeKeys.set(client, this.#writeOnce.createKey());
    return this.#probeKeys.get(client) ?? `${this.#firstKey + (client % this.#options.keys)}`;
  }

  /** A client that has moved on to another node ends its row of reads, so that a new leader soon gets writes. */
  #takeReadsLeft({ client, node, last }: Turn): number {
    const row = this.#readRows.get(client) ?? { node, left: 0 };
    const hasMoved = row.node !== node;
    const left = hasMoved ? 0 : hasFailedToWrite(last) ? READS_AFTER_FAILURE : row.left;
    this.#readRows.set(client, { node, left: Math.max(0, left - 1) });
    return left;
  }

  /** A node that fails all reads must still get writes, which it may accept. Without new keys, some of those overwrite. */
  #avoidOverwrite(key: string, { random, last }: Turn): Request {
    const writeOnce = this.#writeOnce;
    if (writeOnce?.isAvailable === true)
      return chance(random, PERCENT.newKeyInsteadOfRead) ? this.#writeNewKey(writeOnce, random) : this.#read(key);
    const hasReadFailed = last === undefined || last.error !== undefined;
    return hasReadFailed && chance(random, PERCENT.overwriteUnread) ? this.#change(key, random) : this.#read(key);
  }

  /** Values are unique for each key, so only a new key can take 0. */
  #writeNewKey(writeOnce: WriteOnceKeys, random: Random): Request {
    const key = writeOnce.createKey();
    const value = this.#options.usesZero === true && chance(random, 50) ? 0 : ++this.#lastValue;
    return { call: "write", arguments: [key, value], key, value };
  }

  #change(key: string, random: Random): Request {
    const seen = this.#seen.get(key) ?? null;
    const expected = seen === null && this.#options.comparesAbsentKeys === true ? ++this.#lastValue : seen;
    if (expected !== null && this.#draws("cas", PERCENT.cas, random)) return this.#compareAndSet(key, expected);
    if (this.#draws("remove", PERCENT.delete, random))
      return { call: "remove", arguments: [key], f: "write", key, value: null };
    const value = ++this.#lastValue;
    const parse = (): typeof OK => {
      this.#seen.set(key, value);
      return OK;
    };
    return { call: "write", arguments: [key, value], key, value, parse };
  }

  #draws(name: string, percent: number, random: Random): boolean {
    return this.#options.countParameters(name) !== undefined && chance(random, percent);
  }

  #read(key: string): Request {
    return {
      call: "read",
      arguments: [key],
      key,
      value: null,
      isRead: true,
      parse: (returned) => {
        const value = returned === 0 && this.#options.usesZero === true ? 0 : parseValue("read", returned);
        this.#seen.set(key, value);
        return { outcome: "ok", value };
      },
    };
  }

  #compareAndSet(key: string, expected: Plain): Request {
    const value = ++this.#lastValue;
    return {
      call: "cas",
      arguments: [key, expected, value],
      key,
      value: [expected, value],
      parse: (returned) => {
        if (!parseBoolean("cas", returned, "true if it set the value, and false if the key had another one"))
          return REFUSED;
        this.#seen.set(key, value);
        return OK;
      },
    };
  }
}

/** A write-once key is read back in only one round of the final reads, so the last round may have nothing to compare for it. */
function dropSettledKeys(history: ClientHistory): ClientHistory {
  return splitByKey(history).flatMap((operations) => {
    const isWrittenOnce = operations.filter(({ f }) => f !== "read").length === 1;
    return isWrittenOnce && !operations.some(({ isFinal }) => isFinal === true) ? [] : operations;
  });
}
