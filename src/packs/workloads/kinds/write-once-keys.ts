// A lost write to one of a few registers is usually overwritten before anybody reads it. So some writes go to a new key each,
// which is never written again and is read back in the final reads.
//
// Not every client can create keys: its `write` may be an UPDATE of rows that `setup` inserted. So one new key is first written
// and read outside the history, and new keys are used only if that *trial* returned the value.
import { identityOf } from "../../../history/client-operation.ts";
import type { Random } from "../../../ports/random.ts";
import type { Plain } from "../../../data/plain.ts";
import { chance, type Attempt, type Caller, type Request, type Turn } from "../kind.ts";
import { toScalar } from "../results.ts";

/** Share of the ordinary writes that go to a new key. */
const WRITE_PERCENT = 10;
/** Each key costs one final read. Above the first number new keys become rarer, and at the second they end. */
const KEYS = { many: 32, max: 256 };
/** A trial can also fail because of a fault, or of a replica that lags. */
const TRIALS_MAX = 4;

interface Trial {
  readonly client: number;
  readonly key: string;
  /** Present once its write has been acknowledged. */
  value?: Plain;
}

export class WriteOnceKeys {
  readonly #firstKey: number;
  #nextKey: number;
  #trialsLeft = TRIALS_MAX;
  #trial: Trial | undefined;
  #hasPassedTrial = false;
  /** The value that was sent to each key. */
  readonly #values = new Map<string, Plain>();
  /** Keys that must have their value, because it was acknowledged or read. */
  readonly #stored = new Set<string>();
  /** Stored keys that the final reads have taken so far. */
  readonly #readBack = new Set<string>();
  /** Keys that a final read did not find. Every later round reads them at every node. */
  readonly #missed: string[] = [];
  #isStillMissed = false;
  readonly #servers = new Set<string>();
  readonly #visited = new Set<string>();

  /** @param firstKey  The lowest number that no ordinary key has. */
  constructor(firstKey: number) {
    this.#firstKey = firstKey;
    this.#nextKey = firstKey;
  }

  get isAvailable(): boolean {
    return this.#hasPassedTrial && this.#stored.size < KEYS.max;
  }

  /** True if an ordinary write should go to a new key instead. */
  isDue(random: Random): boolean {
    return this.isAvailable && chance(random, WRITE_PERCENT) && random.integer(0, this.#stored.size) <= KEYS.many;
  }

  createKey(): string {
    return `${this.#nextKey++}`;
  }

  /** The client's next request of a trial. One begins at a node that has just acknowledged a write. */
  continueTrial({ client, last }: Turn, createValue: () => number): Request | undefined {
    if (this.#trial?.client === client) {
      const { key } = this.#trial;
      const parse: Request["parse"] = (returned) => ({ outcome: "ok", value: toScalar(returned) ?? null });
      return { call: "read", arguments: [key], key, value: null, isRead: true, isProbe: true, parse };
    }
    const hasJustWritten = last?.outcome === "ok" && last.request.isRead !== true;
    if (this.#hasPassedTrial || this.#trial !== undefined || this.#trialsLeft === 0 || !hasJustWritten)
      return undefined;
    const key = this.createKey();
    const value = createValue();
    this.#trialsLeft--;
    this.#trial = { client, key };
    return { call: "write", arguments: [key, value], key, value, isProbe: true };
  }

  onAttempt({ node, request, completion }: Attempt): void {
    const isOk = completion.outcome === "ok";
    if (isOk) this.#servers.add(node);
    const key = request?.key;
    if (request === undefined || key === undefined || Number(key) < this.#firstKey) return;
    const isRead = request.isRead === true;
    if (this.#trial?.key === key) {
      if (isRead) this.#hasPassedTrial = isOk && isSame(completion.value, this.#trial.value);
      if (isOk && !isRead) this.#trial.value = request.value;
      else this.#trial = undefined;
      return;
    }
    if (!isRead) this.#values.set(key, request.value);
    if (isOk && (!isRead || isSame(completion.value, this.#values.get(key)))) this.#stored.add(key);
  }

  /**
   * Reads keys back at one node. To keep the final reads short, the nodes share the keys among them, and a key that has its value
   * is not read again. One missing key is enough evidence, so no further ones are read while it is missing.
   *
   * @returns the values of the keys that were ever missed, or `undefined` if a read did not succeed.
   */
  async readBack(caller: Caller, createRead: (key: string) => Request): Promise<Plain[] | undefined> {
    const share = this.#visited.has(caller.node) ? Infinity : Math.ceil(this.#stored.size / this.#servers.size);
    this.#visited.add(caller.node);
    const unread = [...this.#stored].filter((key) => !this.#readBack.has(key));
    // An even sample, so that each node is asked for writes from all phases of the run.
    const stride = Math.max(1, Math.floor(unread.length / share));
    const results: Plain[] = [];
    this.#isStillMissed = false;
    for (const key of [...this.#missed, ...unread.filter((_, index) => index % stride === 0)]) {
      const isNew = !this.#readBack.has(key);
      if (isNew && this.#isStillMissed) break;
      const { outcome, value = null } = await caller.perform(createRead(key));
      if (outcome !== "ok") return undefined;
      const isMissing = !isSame(value, this.#values.get(key));
      this.#readBack.add(key);
      this.#isStillMissed ||= isMissing;
      if (isNew && isMissing) this.#missed.push(key);
      if (!isNew || isMissing) results.push(value);
    }
    return results;
  }

  /** True if the final reads have yet to read some keys back. */
  get hasUnreadKeys(): boolean {
    return !this.#isStillMissed && this.#readBack.size < this.#stored.size;
  }
}

function isSame(first: Plain | undefined, second: Plain | undefined): boolean {
  return first !== undefined && second !== undefined && identityOf(first) === identityOf(second);
}
