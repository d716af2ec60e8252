// Elle's workload: transactions that read lists and append unique values to them. A read of a list shows the order of its writes.
import type { IsolationLevel } from "../../../history/anomaly.ts";
import type { ClientOperation, Datum } from "../../../history/client-operation.ts";
import { checkIsolation } from "../../../history/isolation/isolation.ts";
import { listWords } from "../../../text/words.ts";
import type { Random } from "../../../ports/random.ts";
import type { Plain } from "../../../data/plain.ts";
import { chance, REFUSED } from "../kind.ts";
import type { Caller, Generator, GeneratorOptions, Kind, Request, Turn } from "../kind.ts";
import { parseValue, refuseResult, toList } from "../results.ts";
import { defineHistoryRule } from "../rules/history-rule.ts";

const STEPS_MAX = 4;
const READ_PERCENT = 50;
/** A key with so many appends makes way for a new one, which keeps reads short. */
const APPENDS_MAX = 32;
/** Keys that one transaction of the final reads covers. */
const FINAL_KEYS = 8;

type WriteFunction = "append" | "w";
type Step = readonly [WriteFunction, key: number, value: number] | readonly ["r", key: number, value: null];

const isolation = defineHistoryRule("isolation", {
  title: "Transactions are isolated",
  headline: "Transactions saw what their isolation level forbids",
  rule: "The transactions show no anomaly that the rule's level forbids.",
  details: ["The default level is serializable."],
  models: ["list-append", "rw-register"],
  check({ history, fields, context }) {
    const level = (context.run.levels?.["isolation"] ?? fields.consistency ?? "serializable") as IsolationLevel;
    const result = checkIsolation(history, { level });
    const allowed = (result.allowed ?? []).map(({ kind }) => kind);
    if (allowed.length > 0) context.note(`the history has ${listWords(allowed)}, which ${level} allows`);
    return result;
  },
});

export const listAppend: Kind = {
  name: "list-append",
  functions: [{ name: "transaction", aliases: ["txn", "transact"], parameters: ["steps"] }],
  keys: 4,
  rule: isolation,
  toReplicaReads: (history) => history.flatMap(toFinalReads),
  createGenerator: (options) => new TransactionGenerator(options, "append"),
};

/** The same transactions on registers, under the same rule. It has no final reads, because the weak levels do not promise that replicas agree. */
export const rwRegister: Kind = {
  name: "rw-register",
  functions: listAppend.functions,
  keys: 4,
  createGenerator: (options) => {
    const generator = new TransactionGenerator(options, "w");
    return { next: (turn) => generator.next(turn) };
  },
};

class TransactionGenerator implements Generator {
  readonly #write: WriteFunction;
  /** The keys that transactions use now. */
  readonly #active: { key: number; appends: number }[];
  readonly #firstKey: number;
  #lastKey: number;
  #lastValue = 0;

  constructor({ keys, usesZero = false }: GeneratorOptions, write: WriteFunction) {
    this.#write = write;
    this.#firstKey = usesZero ? 0 : 1;
    this.#active = Array.from({ length: keys }, (_, i) => ({ key: this.#firstKey + i, appends: 0 }));
    this.#lastKey = this.#firstKey + keys - 1;
  }

  next({ random }: Turn): Request {
    const steps = Array.from({ length: random.integer(1, STEPS_MAX) }, () => this.#drawStep(random));
    return createTransaction(steps, this.#write);
  }

  async readAll(caller: Caller): Promise<string | undefined> {
    const results = [];
    for (let first = this.#firstKey; first <= this.#lastKey; first += FINAL_KEYS) {
      const length = Math.min(FINAL_KEYS, this.#lastKey - first + 1);
      const { outcome, value } = await caller.perform(
        createTransaction(
          Array.from({ length }, (_, i) => ["r", first + i, null]),
          this.#write,
        ),
      );
      if (outcome !== "ok") return undefined;
      results.push(value);
    }
    return JSON.stringify(results);
  }

  #drawStep(random: Random): Step {
    const slot = this.#active[random.integer(0, this.#active.length - 1)] as { key: number; appends: number };
    if (chance(random, READ_PERCENT)) return ["r", slot.key, null];
    if (slot.appends === APPENDS_MAX) Object.assign(slot, { key: ++this.#lastKey, appends: 0 });
    slot.appends++;
    return [this.#write, slot.key, ++this.#lastValue];
  }
}

/** The client receives a copy of the steps, with keys as texts like those of registers. It may fill in that copy. */
function createTransaction(steps: readonly Step[], write: WriteFunction): Request {
  const given = steps.map(([f, key, value]) => [f, `${key}`, value]);
  return {
    call: "transaction",
    arguments: [given],
    f: "txn",
    value: steps,
    isRead: steps.every(([f]) => f === "r"),
    parse: (returned) => {
      if (returned === false) return REFUSED;
      const isFilledIn = returned === undefined && given.some(([f, , value]) => f === "r" && value !== null);
      return { outcome: "ok", value: completeSteps(steps, isFilledIn ? given : returned, write) };
    },
  };
}

/** @param returned  The steps with their lists, one result for each step, or one for each read. */
function completeSteps(steps: readonly Step[], returned: unknown, write: WriteFunction): Plain {
  const reads = steps.filter(([f]) => f === "r");
  if (reads.length === 0) return steps;
  const refuse = (): never =>
    refuseResult(
      `transaction(${JSON.stringify(steps)})`,
      returned,
      'the steps, each read with its list, such as [["append", "1", 7], ["r", "2", [3, 5]]]',
    );
  const results: readonly unknown[] = Array.isArray(returned) ? returned : refuse();
  const answered = results.length === steps.length ? steps : reads;
  if (results.length !== answered.length) refuse();
  return steps.map((step) => {
    if (step[0] === write) return step;
    const result = results[answered.indexOf(step)];
    const isStep = Array.isArray(result) && result[0] === "r";
    const read: unknown = isStep ? result[2] : result;
    return ["r", step[1], write === "w" ? parseValue("transaction", read) : (toList(read) ?? refuse())];
  });
}

/** Each step of a final transaction, as a read of its key. */
function toFinalReads(transaction: ClientOperation): ClientOperation[] {
  if (transaction.isFinal !== true || transaction.outcome !== "ok") return [];
  const steps = transaction.value as readonly (readonly [string, number, Datum])[];
  return steps.map(([, key, value]) => ({ ...transaction, f: "read", key: `${key}`, value }));
}
