// Judges transactions as Elle does (Kingsbury & Alvaro 2020). Take these two, in which each list starts empty:
//
//   T1: read left → [], append 1 to right        T2: read right → [], append 2 to left
//
// T1 missed the append of T2, so T1 must come first. T2 missed that of T1, so T2 must come first. No serial order has both,
// and the cycle of two such edges is Adya's G2-item, a write skew. Snapshot isolation allows it, and serializable does not.
//
// The work has three stages:
// 1. `versions.ts` goes through the keys. It reports reads that are wrong by themselves, and adds edges to a graph.
// 2. `cycles.ts` finds short cycles in that graph, and `levels.ts` says which of them a level forbids.
// 3. If there is none, `write-orders.ts` makes sure that the writes whose order no read shows can be given one.
import { ISOLATION_LEVELS, type HistoryVerdict, type IsolationLevel } from "../anomaly.ts";
import { requireFunctions, type ClientHistory, type Datum } from "../client-operation.ts";
import { findCycles } from "./cycles.ts";
import { addProcessOrder, addRealtimeOrder, Dependencies } from "./dependencies.ts";
import { includes, PROHIBITIONS, TIME_ORDERS, type Prohibition, type TimeOrder } from "./levels.ts";
import { IsolationReport } from "./report.ts";
import { Transactions } from "./transactions.ts";
import { analyzeList, analyzeRegister, type Analysis } from "./versions.ts";
import { searchWriteOrders } from "./write-orders.ts";

export interface IsolationOptions {
  /** Default `serializable`. */
  readonly level?: IsolationLevel;
  /** Value of each register before its first write. Default `null`. Lists start empty. */
  readonly initial?: Datum;
}

/**
 * Checks a history of transactions over lists or registers for the anomalies that an isolation level forbids. The
 * written values must be unique for each key.
 *
 * @throws {InvalidOperationError} for any other operation.
 */
export function checkIsolation(history: ClientHistory, options: IsolationOptions = {}): HistoryVerdict {
  const { level = "serializable", initial = null } = options;
  if (!ISOLATION_LEVELS.includes(level))
    throw new RangeError(`Invalid level ${JSON.stringify(level)}; expected one of ${ISOLATION_LEVELS.join(", ")}.`);
  requireFunctions(history, "transactions", ["txn"]);
  const transactions = new Transactions(history);
  // Where dirty reads are allowed, a read does not prove that the writer committed.
  if (level !== "read-uncommitted") transactions.commitObserved();
  const graph = new Dependencies(history.length);
  const report = new IsolationReport(transactions, level);
  const analysis: Analysis = { transactions, graph, report, openKeys: [] };

  const isJudged = new Uint8Array(history.length);
  for (const key of transactions.byKey()) {
    if (transactions.hasLists) analyzeList(key, analysis);
    else analyzeRegister(key, analysis, initial);
    const isWritten = [...key.lastWrites.keys()].some((txn) => transactions.operation(txn).outcome !== "fail");
    if (isWritten) for (const { txn } of key.reads) isJudged[txn] = 1;
  }

  const prohibition = PROHIBITIONS[level];
  judgeCycles(analysis, prohibition.order);
  if (!report.isViolated) judgeWriteOrders(analysis, prohibition);
  return report.conclude(isJudged.reduce((sum, one) => sum + one, 0));
}

/** A cycle that needs less of the order of time is graver, so the weaker orders are reported first. */
function judgeCycles({ transactions, graph, report }: Analysis, strongest: TimeOrder): void {
  if (strongest !== "none") addProcessOrder(graph, transactions);
  if (strongest === "realtime") addRealtimeOrder(graph, transactions);
  const cycles = findCycles(graph, strongest);
  if (cycles.length === 0) return;
  for (const order of TIME_ORDERS.slice(0, TIME_ORDERS.indexOf(strongest) + 1)) {
    if (order !== "none" && report.isViolated) return;
    for (const cycle of order === strongest ? cycles : findCycles(graph, order)) report.cycle(cycle);
  }
}

function judgeWriteOrders(analysis: Analysis, prohibition: Prohibition): void {
  const { report } = analysis;
  const result = searchWriteOrders(analysis, prohibition);
  if (result.outcome === "gave-up")
    report.doubt(
      "no anomaly was found, but the search for an order of the writes that no read shows reached its limit",
    );
  if (result.outcome !== "impossible") return;
  // The anomaly is named after the weakest level that no order satisfies.
  for (const order of TIME_ORDERS)
    for (const cycles of ["snapshot", "all"] as const) {
      const weaker = { cycles, order };
      if (!includes(prohibition, weaker)) continue;
      const attempt = includes(weaker, prohibition) ? result : searchWriteOrders(analysis, weaker);
      if (attempt.outcome === "impossible") return report.cycle(attempt.cycle, weaker);
    }
}
