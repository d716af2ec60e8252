import { z } from "zod";
import { checkCounter } from "../../../history/models/counter.ts";
import { chance, hasFailedToWrite, listParts, OK, ONLY_KEY, pick, SHARDED_KEYS } from "../kind.ts";
import type { Caller, Generator, GeneratorOptions, Kind, Part, Request, Turn } from "../kind.ts";
import { isAbsent, refuseResult, toScalar } from "../results.ts";
import { defineHistoryRule } from "../rules/history-rule.ts";

const READ_PERCENT = 30;
const AMOUNT_MAX = 5;

const counterAddsUp = defineHistoryRule("counter-adds-up", {
  title: "The counter adds up",
  headline: "The counter lost an addition, or counted one twice",
  rule: "Each read of the counter includes the additions acknowledged before it, and at most those that were attempted.",
  models: ["counter"],
  needsFinalReads: true,
  forbidsStaleReads: ({ staleReads }) => staleReads !== true,
  check: ({ history, fields }) => checkCounter(history, { allowsStaleReads: fields.staleReads === true }),
});

export const counter: Kind = {
  name: "counter",
  functions: [
    { name: "add", aliases: ["increment"], parameters: ["amount"] },
    { name: "read", parameters: [] },
  ],
  fields: {
    staleReads: z
      .boolean()
      .optional()
      .describe("For `counter`: only the final reads must include every acknowledged addition. Off by default."),
  },
  optionalKeys: SHARDED_KEYS,
  rule: counterAddsUp,
  toReplicaReads: (history) => history,
  createGenerator: (options) => new CounterGenerator(options),
};

/** The facts about one counter. `least` and `most` are its sums without and with the amounts that are not acknowledged. */
interface Sums {
  readonly key: Part;
  least: number;
  most: number;
  lastRead: number;
}

class CounterGenerator implements Generator {
  readonly parts: readonly Part[];
  readonly setupArguments: readonly unknown[];
  readonly #counters: readonly Sums[];
  /** A function without a parameter adds 1. */
  readonly #amountMax: number;
  readonly #amountMin: number;
  readonly #readPercent: number;
  readonly #subtracts: boolean;

  constructor(options: GeneratorOptions) {
    const { keys, countParameters, readPercent = READ_PERCENT, subtracts = false, usesZero = false } = options;
    this.#amountMin = usesZero ? 0 : 1;
    this.parts = listParts(keys);
    this.setupArguments = [this.parts.map((key) => key ?? ONLY_KEY)];
    this.#counters = this.parts.map((key) => ({ key, least: 0, most: 0, lastRead: 0 }));
    this.#readPercent = readPercent;
    this.#subtracts = subtracts;
    this.#amountMax = countParameters("add") === 0 ? 1 : AMOUNT_MAX;
  }

  next({ random, last }: Turn): Request {
    const sums = pick(random, this.#counters);
    if (hasFailedToWrite(last) || chance(random, this.#readPercent)) return createRead(sums);
    const size = random.integer(this.#amountMin, this.#amountMax);
    const amount = this.#subtracts && chance(random, 50) && size > 0 ? -size : size;
    sums[amount > 0 ? "most" : "least"] += amount;
    return {
      call: "add",
      arguments: [amount],
      key: sums.key,
      value: amount,
      parse: () => {
        sums[amount > 0 ? "least" : "most"] += amount;
        return OK;
      },
    };
  }

  async readAll(caller: Caller, part: Part): Promise<string | undefined> {
    const sums = this.#counters[this.parts.indexOf(part)] as Sums;
    const { outcome } = await caller.perform(createRead(sums));
    return outcome === "ok" ? `${sums.lastRead}` : undefined;
  }

  isWaiting(): boolean {
    return this.#counters.some(({ least, most, lastRead }) => lastRead < least || (this.#subtracts && lastRead > most));
  }
}

function createRead(sums: Sums): Request {
  return {
    call: "read",
    arguments: [],
    key: sums.key,
    value: null,
    isRead: true,
    parse: (returned) => {
      const value = isAbsent(returned) ? 0 : toScalar(returned);
      if (typeof value !== "number") refuseResult("read", returned, "the counter's value, such as 42");
      sums.lastRead = value;
      return { outcome: "ok", value };
    },
  };
}
