import { Findings, type HistoryVerdict } from "../anomaly.ts";
import {
  inCallOrder,
  invalidValue,
  lastFinalReads,
  precedes,
  requireFunctions,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
} from "../client-operation.ts";
import { returned } from "../phrases.ts";
import { describeSums, showBounds, SumBounds } from "./sum-bounds.ts";
import { defineModel, findFirstResult, marksFinalReads } from "./model.ts";
import { withWitnesses } from "../witness.ts";

export const counterModel = defineModel({
  name: "counter",
  promise: "counts every acknowledged add once",
  functions: ["add"],
  isShownBy: isCounter,
  check: (history) => checkCounter(history, { allowsStaleReads: marksFinalReads(history) }),
});

export const eventualCounterModel = defineModel({
  name: "eventual-counter",
  promise: "counts every acknowledged add once in the end",
  functions: [],
  check: (history) => checkCounter(withFinalReads(history), { allowsStaleReads: true }),
});

export interface CounterOptions {
  /** Only the last final read at each node must include all acknowledged additions. Default false. */
  readonly allowsStaleReads?: boolean;
}

/** Checks a history of `add` and `read` of a counter that starts at 0: each read lies between the certain and the possible sum. */
export function checkCounter(history: ClientHistory, options: CounterOptions = {}): HistoryVerdict {
  return withWitnesses(history, (part) => judgeCounters(part, options));
}

function judgeCounters(history: ClientHistory, options: CounterOptions): HistoryVerdict {
  requireFunctions(history, "counter", ["add", "read"]);
  const findings = new Findings(["lost-write", "unexpected-value", "stale-read"]);
  for (const operations of splitByKey(history)) judgeCounter(operations, options, findings);
  return findings.conclude("no read succeeded after an acknowledged add");
}

function judgeCounter(operations: ClientHistory, options: CounterOptions, findings: Findings): void {
  const adds = operations.filter(({ f }) => f === "add");
  const additions = adds.map((operation) => ({ operation, amount: numberOf(operation) }));
  const sums = new SumBounds(additions);
  const finals = new Set(lastFinalReads(operations));
  const firstAdd = adds.find(({ outcome }) => outcome === "ok");
  if (options.allowsStaleReads === true && finals.size === 0 && firstAdd !== undefined)
    findings.doubt("no final read of the counter succeeded");
  for (const read of operations) {
    if (read.f !== "read" || read.outcome !== "ok") continue;
    // A final read that was repeated is part of the wait for the replicas.
    const mayBeStale = !finals.has(read) && (options.allowsStaleReads === true || read.isFinal === true);
    const bounds = mayBeStale ? sums.ofStaleRead(read) : sums.ofFreshRead(read);
    const value = read.value === null ? 0 : numberOf(read);
    if (firstAdd !== undefined && precedes(firstAdd, read)) findings.judged++;
    if (value >= bounds.least && value <= bounds.most) continue;
    const possible = sums.ofStaleRead(read);
    const isImpossible = value < possible.least || value > possible.most;
    const missing = finals.has(read) ? "lost-write" : "stale-read";
    findings.add(isImpossible ? "unexpected-value" : missing, () => {
      // Only a stale read is likely to lack the last add. A sum that is too large, or a final one, may be wrong by any of them.
      const isStale = !isImpossible && missing === "stale-read" && value < bounds.least;
      const lastAdd = isStale ? adds.findLast((add) => precedes(add, read)) : undefined;
      const limit = value < bounds.least ? `at least ${bounds.least}` : `at most ${bounds.most}`;
      return {
        headline: `${returned(read)} ${value} for a counter whose adds came to ${limit}`,
        expected: showBounds(bounds),
        observed: String(value),
        tally: describeSums(additions, read, "add"),
        culprit: [read, `should be ${showBounds(bounds)}`],
        others: lastAdd === undefined ? [] : [[lastAdd, "the last acknowledged add"]],
      };
    });
  }
}

function numberOf(operation: ClientOperation): number {
  if (typeof operation.value !== "number") throw invalidValue(operation, "a number");
  return operation.value;
}

/** A counter is read as a number. Without a read, it shows in adding the same number again. */
function isCounter(history: ClientHistory): boolean {
  const result = findFirstResult(history, "read");
  if (result !== undefined) return typeof result === "number";
  const added = history.filter(({ f }) => f === "add").map(({ value }) => value);
  return added.every((value) => typeof value === "number") && new Set(added).size < added.length;
}

/** A log does not mark final reads. They are then the last read of each client, if it began after all additions had ended. */
function withFinalReads(history: ClientHistory): ClientHistory {
  if (marksFinalReads(history)) return history;
  const operations = inCallOrder(history);
  const quietFrom = operations.reduce(
    (last, one) => (one.f === "read" ? last : Math.max(last, one.return ?? one.call)),
    0,
  );
  return operations.map((operation) => (operation.call > quietFrom ? { ...operation, isFinal: true } : operation));
}
