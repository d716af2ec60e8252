import { Findings, type Citation, type HistoryVerdict } from "../anomaly.ts";
import {
  acknowledgedAt,
  inCallOrder,
  invalidValue,
  isRecord,
  lastFinalReads,
  precedes,
  requireFunctions,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
  type Datum,
} from "../client-operation.ts";
import { outcomeNote, returned, show } from "../phrases.ts";
import { describeSums, showBounds, SumBounds, type Addition } from "./sum-bounds.ts";
import { combineVerdicts, defineModel } from "./model.ts";
import { withWitnesses } from "../witness.ts";

export const bankModel = defineModel({
  name: "bank",
  promise: "keeps the balances right",
  functions: ["transfer"],
  isReadResult: isRecord,
  options: ["total", "allowsNegative"],
  check: (history, { total, allowsNegative = false }) =>
    combineVerdicts(
      splitByKey(history).map((bank) => checkBank(bank, { allowsNegative, ...(total !== undefined && { total }) })),
    ),
});

export interface BankOptions {
  /** Sum of all balances. Default: that of `initial`, or else the sum that most reads have. */
  readonly total?: number;
  /** Balances before the first transfer. With them, the final reads also show a transfer that was lost as a whole. */
  readonly initial?: Readonly<Record<string, number>>;
  /** Default false. */
  readonly allowsNegative?: boolean;
}

/** Transfers that an anomaly shows beside a wrong read. */
const TRANSFERS_MAX = 4;

/** Checks a history of `transfer` and `read` of accounts: every read has the same total, and no balance is negative. */
export function checkBank(history: ClientHistory, options: BankOptions = {}): HistoryVerdict {
  requireFunctions(history, "bank", ["transfer", "read"]);
  const reads = inCallOrder(history).filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const total =
    options.total ?? (options.initial === undefined ? commonestTotal(reads) : sum(Object.values(options.initial)));
  return withWitnesses(history, (part) => judgeBank(part, { ...options, total }));
}

function judgeBank(history: ClientHistory, options: BankOptions & { readonly total: number }): HistoryVerdict {
  const findings = new Findings(["wrong-total", "lost-write", "negative-balance"]);
  const operations = inCallOrder(history);
  const transfers = operations.filter(({ f, outcome }) => f === "transfer" && outcome !== "fail");
  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const { initial, total } = options;
  let lastRight: ClientOperation | undefined;
  for (const read of reads) {
    findings.judged++;
    const balances = balancesOf(read);
    const found = sum(balances.values());
    if (found !== total)
      findings.add("wrong-total", () => ({
        headline: `${returned(read)} balances that add up to ${found}, although the bank holds ${total}`,
        expected: `a total of ${total}`,
        observed: `${found}, in ${show(read.value)}`,
        culprit: [read, `adds up to ${found}`],
        others: findSuspects({ read, lastRight, difference: Math.abs(found - total) }, transfers),
      }));
    else lastRight = read;
    const [account, balance] = [...balances].find(([, amount]) => amount < 0) ?? [];
    if (account !== undefined && balance !== undefined && options.allowsNegative !== true)
      findings.add("negative-balance", () => ({
        headline: `${returned(read)} a balance of ${balance} for account ${account}`,
        expected: "no balance below 0",
        observed: show(read.value),
        culprit: [read, `account ${account} has ${balance}`],
        others: transfersAround(
          read,
          transfers.filter((transfer) => changeOf(transfer, account) < 0),
        ),
      }));
  }
  if (initial !== undefined) judgeEnd({ finals: lastFinalReads(operations), transfers, initial }, findings);
  return findings.conclude("no read of the balances succeeded");
}

/** Each account is a counter, whose final value must include all acknowledged transfers. */
function judgeEnd(
  end: { finals: ClientHistory; transfers: ClientHistory; initial: Readonly<Record<string, number>> },
  findings: Findings,
): void {
  for (const [account, opening] of Object.entries(end.initial)) {
    const additions = end.transfers
      .map((operation): Addition => ({ operation, amount: changeOf(operation, account) }))
      .filter(({ amount }) => amount !== 0);
    const sums = new SumBounds(additions);
    for (const read of end.finals) {
      const { least, most } = sums.ofFreshRead(read);
      const bounds = { least: opening + least, most: opening + most };
      const balance = balancesOf(read).get(account) ?? 0;
      if (balance >= bounds.least && balance <= bounds.most) continue;
      findings.add("lost-write", () => ({
        headline: `${returned(read)} ${balance} for account ${account} in the end, although its transfers leave ${showBounds(bounds)}`,
        expected: showBounds(bounds),
        observed: String(balance),
        tally: `account ${account} began with ${opening}, and ${describeSums(additions, read, "transfer")}`,
        culprit: [read, `account ${account} has ${balance}`],
      }));
    }
  }
}

function balancesOf(read: ClientOperation): Map<string, number> {
  const expected = 'the balance of each account, such as {"a": 60, "b": 40}';
  if (typeof read.value !== "object" || read.value === null) throw invalidValue(read, expected);
  const balances = new Map<string, number>();
  for (const [account, balance] of Object.entries<Datum>(read.value)) {
    // An account without a balance has lost its money, which the total shows.
    if (balance === null) continue;
    if (typeof balance !== "number") throw invalidValue(read, expected);
    balances.set(account, balance);
  }
  return balances;
}

/** The amount by which a transfer changes an account. */
function changeOf(transfer: ClientOperation, account: string): number {
  const { from, to, amount } = isRecord(transfer.value) ? transfer.value : {};
  if (typeof amount !== "number") throw invalidValue(transfer, "from, to and amount");
  const isAccount = (name: Datum | undefined): boolean => typeof name !== "object" && String(name) === account;
  return (isAccount(to) ? amount : 0) - (isAccount(from) ? amount : 0);
}

/** The transfers since the last right read, or without an answer, of which one half would make the difference. */
function findSuspects(
  wrong: { read: ClientOperation; lastRight: ClientOperation | undefined; difference: number },
  transfers: ClientHistory,
): Citation[] {
  const { read, lastRight, difference } = wrong;
  const suspects = transfers.filter(
    (transfer) =>
      isRecord(transfer.value) &&
      transfer.value["amount"] === difference &&
      transfer.call < acknowledgedAt(read) &&
      (lastRight === undefined || !precedes(transfer, lastRight)),
  );
  if (suspects.length === 0) return transfersAround(read, transfers);
  return suspects.slice(-TRANSFERS_MAX).map((transfer) => [transfer, outcomeNote(transfer)]);
}

/** The transfers that ran during a read, or else the last ones before it. */
function transfersAround(read: ClientOperation, transfers: ClientHistory): Citation[] {
  const begun = transfers.filter(({ call }) => call < acknowledgedAt(read));
  const concurrent = begun.filter((transfer) => !precedes(transfer, read));
  return (concurrent.length > 0 ? concurrent : begun)
    .slice(-TRANSFERS_MAX)
    .map((transfer) => [transfer, outcomeNote(transfer)]);
}

function commonestTotal(reads: ClientHistory): number {
  const counts = new Map<number, number>();
  for (const read of reads) {
    const total = sum(balancesOf(read).values());
    counts.set(total, (counts.get(total) ?? 0) + 1);
  }
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0] ?? 0;
}

function sum(amounts: Iterable<number>): number {
  let total = 0;
  for (const amount of amounts) total += amount;
  return total;
}
