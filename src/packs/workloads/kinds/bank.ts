import { chance, hasFailedToWrite, OK, REFUSED } from "../kind.ts";
import type { Caller, Generator, GeneratorOptions, Kind, Request, Turn } from "../kind.ts";
import { isResponse, refuseResult, toScalar } from "../results.ts";

const READ_PERCENT = 40;
/** Transfers are large enough to empty an account now and then. */
const BALANCE = 100;
const AMOUNT_MAX = 30;

type Balances = Readonly<Record<string, number>>;

export const bank: Kind = {
  name: "bank",
  functions: [
    { name: "transfer", parameters: ["from", "to", "amount"] },
    { name: "read", parameters: [] },
  ],
  keys: 5,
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

  constructor({ keys }: GeneratorOptions) {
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
    return error === undefined ? undefined : `read failed: ${error}`;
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
    return outcome === "ok" ? JSON.stringify(Object.entries(value as Balances).sort()) : undefined;
  }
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
