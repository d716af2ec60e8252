import type { HistoryVerdict } from "../../../history/anomaly.ts";
import { checkBank } from "../../../history/models/bank.ts";
import type { RecordedOperation } from "../../../lab/checkers/history/recorded-operations.ts";
import { lastFinalReads } from "../../../history/client-operation.ts";
import { atomicField } from "../fields.ts";
import { chance, hasFailedToWrite, OK, REFUSED } from "../kind.ts";
import type { Caller, Generator, GeneratorOptions, Kind, Request, Turn } from "../kind.ts";
import { isResponse, refuseResult, toScalar } from "../results.ts";
import { defineHistoryRule } from "../rules/history-rule.ts";

const READ_PERCENT = 40;
/** Transfers are large enough to empty an account now and then. */
const BALANCE = 100;
const AMOUNT_MAX = 30;

type Balances = Readonly<Record<string, number>>;

const bankBalances = defineHistoryRule("bank-balances", {
  title: "Transfers keep the total",
  headline: "Money appeared or vanished",
  rule: "Each read of all accounts shows the same total, and the final balances include each acknowledged transfer.",
  models: ["bank"],
  needsFinalReads: true,
  details: ["With `atomic: false`, only the final reads are judged."],
  check: ({ history, fields }) => judgeBank(fields.atomic === false ? omitEarlyReads(history) : history),
});

export const bank: Kind = {
  name: "bank",
  functions: [
    { name: "transfer", parameters: ["from", "to", "amount"] },
    { name: "read", parameters: [] },
  ],
  keys: 5,
  fields: { atomic: atomicField },
  rule: bankBalances,
  toReplicaReads: (history) => history,
  createGenerator: (options) => new BankGenerator(options),
};

const READ: Request = {
  call: "read",
  arguments: [],
  value: null,
  isRead: true,
  parse: (returned) => ({ outcome: "ok", value: parseBalances(returned) }),
};

class BankGenerator implements Generator {
  readonly setupArguments: readonly unknown[];
  #accounts: readonly (number | string)[] = [];

  readonly #isAtomic: boolean;
  #totals = { first: 0, last: 0 };

  constructor({ keys, fields }: GeneratorOptions) {
    this.#isAtomic = fields.atomic !== false;
    this.setupArguments = [Array.from({ length: keys }, (_, i) => i), BALANCE];
  }

  /** The first read of the history states the accounts and their balances, which an init script may have created. */
  async prepare(caller: Caller): Promise<string | undefined> {
    const probe = await caller.probe(READ);
    if (probe.error !== undefined) return `read failed: ${probe.error}`;
    if (Object.keys(probe.value ?? {}).length < 2)
      return "read returned fewer than two accounts; create them in setup(accounts, balance)";
    const { value, error } = await caller.perform(READ);
    this.#accounts = Object.keys(value ?? {}).map((account) => toScalar(account) as number | string);
    this.#totals = { first: sumBalances(value), last: sumBalances(value) };
    return error === undefined ? undefined : `read failed: ${error}`;
  }

  /** Money that is on its way gets the whole time of the final reads to arrive. */
  isWaiting(): boolean {
    return !this.#isAtomic && this.#totals.last !== this.#totals.first;
  }

  next({ random, last }: Turn): Request {
    if (hasFailedToWrite(last) || chance(random, READ_PERCENT)) return READ;
    const count = this.#accounts.length;
    const first = random.integer(0, count - 1);
    const from = this.#accounts[first] as number | string;
    const to = this.#accounts[(first + random.integer(1, count - 1)) % count] as number | string;
    const amount = random.integer(1, AMOUNT_MAX);
    return {
      call: "transfer",
      arguments: [from, to, amount],
      value: { from, to, amount },
      parse: (returned) => (returned === false || returned === 0 ? REFUSED : OK),
    };
  }

  async readAll(caller: Caller): Promise<string | undefined> {
    const { outcome, value } = await caller.perform(READ);
    if (outcome === "ok") this.#totals.last = sumBalances(value);
    return outcome === "ok" ? JSON.stringify(Object.entries(value as Balances).sort()) : undefined;
  }
}

function sumBalances(balances: unknown): number {
  return Object.values((balances ?? {}) as Balances).reduce((sum, balance) => sum + balance, 0);
}

function parseBalances(returned: unknown): Balances {
  const refuse = (): never =>
    refuseResult("read", returned, "the balances by account, such as { 0: 100, 1: 100 } or [100, 100]");
  if (returned === null || returned === undefined) return {};
  if (typeof returned !== "object" || isResponse(returned)) refuse();
  const entries = returned instanceof Map ? [...(returned as Map<unknown, unknown>)] : Object.entries(returned);
  return Object.fromEntries(
    entries.map(([place, item]) => {
      const [account = place, balance] = splitRow(item);
      const amount = toScalar(balance);
      return typeof amount === "number" ? [`${toScalar(account) ?? refuse()}`, amount] : refuse();
    }),
  );
}

/** An item is a balance, a pair, or a row such as `{ id: 0, balance: 100 }`. */
function splitRow(item: unknown): readonly [account: unknown, balance: unknown] {
  if (Array.isArray(item) && item.length === 2) return item as [unknown, unknown];
  if (typeof item !== "object" || item === null || !("balance" in item)) return [undefined, item];
  const { id, _id, account } = item as Readonly<Record<string, unknown>>;
  return [account ?? id ?? _id, item.balance];
}

/** The first read states the opening balances. */
function omitEarlyReads(history: readonly RecordedOperation[]): RecordedOperation[] {
  const first = history.find(({ f, outcome }) => f === "read" && outcome === "ok");
  const kept = new Set([first, ...lastFinalReads(history)]);
  return history.filter((operation) => operation.f !== "read" || kept.has(operation));
}

function judgeBank(history: readonly RecordedOperation[]): HistoryVerdict | undefined {
  const reads = history.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const [initial, ...later] = reads.map(({ value }) => value as Record<string, number>);
  if (initial === undefined) return undefined;
  // A client that never refuses a transfer may not check the balance, so its accounts may be overdrawn.
  const refuses = history.some(
    ({ f, outcome, error }) => f === "transfer" && outcome === "fail" && error === undefined,
  );
  const result = checkBank(history, { initial, allowsNegative: !refuses });
  const overdraws = later.some((balances) => Object.values(balances).some((balance) => balance < 0));
  if (refuses || overdraws || result.verdict !== "violated") return result;
  // Or it skips a transfer for lack of money and returns as usual, which looks like a lost transfer.
  const total = Object.values(initial).reduce((sum, balance) => sum + balance, 0);
  const ofTotals = checkBank(history, { total, allowsNegative: true });
  if (ofTotals.verdict === "violated") return ofTotals;
  const reason =
    "the total is right, but the final balances lack acknowledged transfers; to show that these are lost, let transfer return false whenever it moves no money";
  return { ...ofTotals, verdict: "inconclusive", reason };
}
