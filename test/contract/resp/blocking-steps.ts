// Seeded sequences in which several clients block on a few keys, while others change those keys.
import { Rng } from "../../../src/sim/kernel/rng.ts";

export type Step =
  /** The client sends these lines in one write. A blocked client skips the step. */
  | { readonly type: "send"; readonly client: number; readonly lines: readonly string[] }
  /** `CLIENT UNBLOCK`. It stands for a timeout too, since no command has one that ends during a test. */
  | { readonly type: "unblock"; readonly client: number; readonly reason: "TIMEOUT" | "ERROR" };

export interface Sequence {
  readonly clients: number;
  readonly steps: readonly Step[];
}

export const KEYS = ["a", "b", "c"];
export const GROUPS = ["g", "h"];
const STEPS = 30;
const FAMILIES = ["list", "zset", "stream"] as const;
type Family = (typeof FAMILIES)[number];

class Drawing {
  readonly #random;
  /** Elements and ids are never used twice. */
  #serial = 0;

  constructor(seed: number) {
    this.#random = new Rng(`blocking-${seed}`).stream("steps");
  }

  drawSequence(): Sequence {
    const clients = this.#pick([2, 3, 4]);
    const families = this.#pick<readonly Family[]>([["list"], ["zset"], ["stream"], ["stream"], FAMILIES]);
    const setUp = KEYS.flatMap((key) => GROUPS.map((group) => `XGROUP CREATE ${key} ${group} 0 MKSTREAM`));
    const steps: Step[] = [];
    if (families[0] === "stream") steps.push({ type: "send", client: 0, lines: setUp });
    if (this.#has(0.25))
      for (let client = 0; client < clients; client++) steps.push({ type: "send", client, lines: ["HELLO 3"] });
    while (steps.length < STEPS) steps.push(this.#drawStep(this.#random.integer(0, clients - 1), families));
    return { clients, steps };
  }

  #drawStep(client: number, families: readonly Family[]): Step {
    if (this.#has(0.15)) return { type: "unblock", client, reason: this.#has(0.8) ? "TIMEOUT" : "ERROR" };
    const drawLine = (): string => {
      const family = this.#pick(families);
      // Client 0 seldom blocks, so that somebody is left to write.
      if (this.#has(client === 0 ? 0.1 : 0.6)) return this.#has(0.02) ? "WAIT 1 0" : this.#drawBlocking(family, client);
      return this.#has(0.8) ? this.#drawChange(family) : this.#drawKeyChange();
    };
    const lines = Array.from({ length: this.#pick([1, 1, 1, 2, 3]) }, drawLine);
    return { type: "send", client, lines: this.#has(0.12) ? ["MULTI", ...lines, "EXEC"] : lines };
  }

  #drawBlocking(family: Family, client: number): string {
    const keys = Array.from({ length: this.#pick([1, 1, 2, 3]) }, () => this.#pick(KEYS));
    const list = keys.join(" ");
    const count = this.#pick(["", "", " COUNT 1", " COUNT 2"]);
    const end = (): string => this.#pick(["LEFT", "RIGHT"]);
    const move = `${this.#pick(KEYS)} ${this.#pick(KEYS)}`;
    switch (family) {
      case "list":
        return this.#pick([
          `BLPOP ${list} 0`,
          `BRPOP ${list} 0`,
          `BRPOPLPUSH ${move} 0`,
          `BLMOVE ${move} ${end()} ${end()} 0`,
          `BLMPOP 0 ${keys.length} ${list} ${end()}${count}`,
        ]);
      case "zset":
        return this.#pick([
          `BZPOPMIN ${list} 0`,
          `BZPOPMAX ${list} 0`,
          `BZMPOP 0 ${keys.length} ${list} ${this.#pick(["MIN", "MAX"])}${count}`,
        ]);
      case "stream": {
        const ids = (choices: readonly string[]): string => keys.map(() => this.#pick(choices)).join(" ");
        if (this.#has(0.35))
          return `XREAD${count} BLOCK 0 STREAMS ${list} ${ids(["$", "$", "$", "0", `${this.#serial + 2}`])}`;
        const reader = `GROUP ${this.#pick(GROUPS)} c${client}${count}${this.#has(0.2) ? " NOACK" : ""}`;
        return `XREADGROUP ${reader} BLOCK 0 STREAMS ${list} ${ids(this.#has(0.9) ? [">"] : [">", "0"])}`;
      }
    }
  }

  #drawChange(family: Family): string {
    const key = this.#pick(KEYS);
    const other = this.#pick(KEYS);
    const group = this.#pick(GROUPS);
    const id = ++this.#serial;
    switch (family) {
      case "list":
        return this.#pick([
          `RPUSH ${key} e${id}`,
          `LPUSH ${key} e${id}`,
          `RPUSH ${key} e${id} f${id} g${id}`,
          `LPOP ${key}`,
          `LMOVE ${key} ${other} LEFT RIGHT`,
          `EVAL "redis.call('RPUSH', KEYS[1], 'e${id}') redis.call('RPUSH', KEYS[2], 'f${id}')" 2 ${key} ${other}`,
        ]);
      case "zset":
        return this.#pick([
          `ZADD ${key} ${id % 5} e${id}`,
          `ZADD ${key} 1 e${id} 2 f${id} 3 g${id}`,
          `ZINCRBY ${key} 1 e${id}`,
          `ZPOPMIN ${key}`,
          `ZUNIONSTORE ${key} 1 ${other}`,
        ]);
      case "stream":
        if (this.#has(0.6)) return `XADD ${key} ${id} field e${id}`;
        return this.#pick([
          `XGROUP CREATE ${key} ${group} ${this.#pick(["0", "$"])} MKSTREAM`,
          `XGROUP DESTROY ${key} ${group}`,
          `XGROUP SETID ${key} ${group} ${this.#pick(["0", "$"])}`,
          `XGROUP DELCONSUMER ${key} ${group} c1`,
          `XACK ${key} ${group} ${id - 1} ${id - 2}`,
          `XDEL ${key} ${id - 1} ${id - 2}`,
          `XTRIM ${key} MAXLEN 0`,
        ]);
    }
  }

  #drawKeyChange(): string {
    const key = this.#pick(KEYS);
    const other = this.#pick(KEYS);
    return this.#pick([
      `DEL ${key}`,
      `DEL ${key} ${other}`,
      `SET ${key} text`,
      `PEXPIREAT ${key} 1`,
      `RENAME ${key} ${other}`,
      `RENAME ${key} ${other}`,
      `COPY ${key} ${other} REPLACE`,
      `WATCH ${key}`,
      "FLUSHDB",
    ]);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.integer(0, items.length - 1)]!;
  }

  #has(share: number): boolean {
    return this.#random.integer(0, 99) < share * 100;
  }
}

export function drawSequence(seed: number): Sequence {
  return new Drawing(seed).drawSequence();
}
