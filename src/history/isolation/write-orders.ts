// Reads do not show the order of all writes. This search looks for an order of the others that closes no forbidden cycle.
import { toCycle, type Cycle } from "./cycles.ts";
import { Edge, type Dependencies, type Dependency, type End } from "./dependencies.ts";
import { EventOrder, type AddedDependency } from "./event-order.ts";
import type { Prohibition } from "./levels.ts";
import { Precedence } from "./precedence.ts";
import type { Transactions } from "./transactions.ts";

/** The last write of some versions, and the reads of it. The initial version has no write. */
export interface ChainEnd {
  readonly last: End | undefined;
  readonly readers: readonly End[];
}

/** Versions that directly follow each other, because each was written by a transaction that had read the one before. */
export interface Chain extends ChainEnd {
  readonly first: End;
}

/** A key whose order of versions is not wholly known. */
export interface OpenKey {
  /** The versions that are known to come first. */
  readonly known: ChainEnd;
  readonly unordered: readonly Chain[];
}

export type WriteOrderResult =
  | { readonly outcome: "found" | "gave-up" }
  /** Every order closes a cycle. This is the cycle of the order that the times suggest. */
  | { readonly outcome: "impossible"; readonly cycle: Cycle };

/** The problem is NP-complete (Papadimitriou 1979), so the search has a limit. It counts steps, which no machine changes. */
const WORK_MIN = 30_000_000;
const WORK_PER_TRANSACTION = 100;

/** Decisions that cannot all stand, and a cycle that shows it. */
interface Conflict {
  readonly decisions: Set<number>;
  readonly cycle: Cycle;
}

interface Decision {
  readonly earlier: Chain;
  readonly later: Chain;
  readonly added: AddedDependency[];
  /** Set once the opposite order has failed: the reason why it did. */
  readonly forcedBy?: Conflict;
}

/** In place of a decision's number, for a dependency that holds in every order. */
const CERTAIN = -1;

/** @param analysis  Its graph must have no cycle that `prohibition` forbids. */
export function searchWriteOrders(
  analysis: {
    readonly transactions: Transactions;
    readonly graph: Dependencies;
    readonly openKeys: readonly OpenKey[];
  },
  prohibition: Prohibition,
): WriteOrderResult {
  const { transactions, graph, openKeys } = analysis;
  // Without misses, writes can take any topological order. So can the appends to lists, if transactions are single events.
  const isFree = prohibition.cycles !== "snapshot" && (prohibition.cycles !== "all" || transactions.hasLists);
  if (isFree || openKeys.length === 0) return { outcome: "found" };
  const precedence = new Precedence(graph, prohibition);
  const order = new EventOrder(graph, precedence, guessTimes(transactions, precedence));
  const workMax = WORK_MIN + WORK_PER_TRANSACTION * graph.transactions;
  return new WriteOrderSearch(order, precedence).run(openKeys, workMax);
}

/** A hub has no time. With the earliest one, it is placed as soon as an event needs it. */
function guessTimes(transactions: Transactions, precedence: Precedence): Float64Array {
  const times = new Float64Array(precedence.events).fill(-Number.MAX_VALUE);
  for (const [txn, operation] of transactions.operations.entries()) {
    times[precedence.startOf(txn)] = operation.call;
    times[precedence.commitOf(txn)] =
      operation.outcome === "ok" ? (operation.return ?? operation.call) : operation.call;
  }
  return times;
}

function dependenciesBetween({ last, readers }: ChainEnd, { first: to }: Chain): Dependency[] {
  const misses = readers.map((from): Dependency => ({ kind: Edge.rw, from, to }));
  return last === undefined ? misses : [{ kind: Edge.ww, from: last, to }, ...misses];
}

/**
 * Keeps one order of all events, and decides only about neighbouring chains that overlap in it. After a conflict, it jumps
 * back to the last decision that had a part in it (Prosser 1993).
 */
class WriteOrderSearch {
  readonly #order: EventOrder;
  readonly #precedence: Precedence;
  readonly #decisions: Decision[] = [];

  constructor(order: EventOrder, precedence: Precedence) {
    this.#order = order;
    this.#precedence = precedence;
  }

  run(keys: readonly OpenKey[], workMax: number): WriteOrderResult {
    // The graph already has the misses of the known versions' readers.
    for (const { known, unordered } of keys)
      for (const { first: to } of known.last === undefined ? [] : unordered) {
        const walk = this.#order.add({
          kind: Edge.ww,
          from: known.last as End,
          to,
          decision: CERTAIN,
          isSupposed: true,
        });
        if (walk !== undefined) return { outcome: "impossible", cycle: toCycle(walk) };
      }
    for (let isSettled = false; !isSettled;) {
      isSettled = true;
      for (const { unordered } of keys)
        for (const [earlier, later] of this.#overlaps(unordered)) {
          isSettled = false;
          if (this.#order.work > workMax) return { outcome: "gave-up" };
          const cycle = this.#resolve(this.#decide({ earlier, later, added: [] }));
          if (cycle !== undefined) return { outcome: "impossible", cycle };
        }
    }
    return { outcome: "found" };
  }

  /** Neighbouring chains of which one begins before the other has ended. The order changes while the caller handles them. */
  *#overlaps(chains: readonly Chain[]): Iterable<readonly [Chain, Chain]> {
    const positionOf = ({ first }: Chain): number => this.#order.positionOf(this.#precedence.commitOf(first.txn));
    const sorted = [...chains].sort((a, b) => positionOf(a) - positionOf(b));
    this.#order.work += chains.length;
    for (let index = 1; index < sorted.length; index++) {
      const earlier = sorted[index - 1] as Chain;
      const later = sorted[index] as Chain;
      const pair = positionOf(earlier) < positionOf(later) ? ([earlier, later] as const) : ([later, earlier] as const);
      if (!dependenciesBetween(...pair).every((dependency) => this.#order.agreesWith(dependency))) yield pair;
    }
  }

  #decide(decision: Decision): Conflict | undefined {
    const number = this.#decisions.push(decision) - 1;
    for (const dependency of dependenciesBetween(decision.earlier, decision.later)) {
      const added = { ...dependency, decision: number, isSupposed: true };
      const walk = this.#order.add(added);
      if (walk !== undefined) {
        const decisions = new Set(walk.flatMap((edge) => ("decision" in edge ? [edge.decision] : [])));
        decisions.delete(CERTAIN);
        return { decisions, cycle: toCycle(walk) };
      }
      decision.added.push(added);
    }
    return undefined;
  }

  /** Reverses decisions until the conflict is gone. @returns A cycle if no decision is left to reverse. */
  #resolve(first: Conflict | undefined): Cycle | undefined {
    let conflict = first;
    while (conflict !== undefined) {
      if (conflict.decisions.size === 0) return conflict.cycle;
      const { earlier, later, added, forcedBy } = this.#decisions.pop() as Decision;
      for (const dependency of added.reverse()) this.#order.remove(dependency);
      this.#order.work++;
      const hadPart = conflict.decisions.delete(this.#decisions.length);
      if (!hadPart) continue;
      conflict =
        forcedBy === undefined
          ? this.#decide({ earlier: later, later: earlier, added: [], forcedBy: conflict })
          : { decisions: new Set([...conflict.decisions, ...forcedBy.decisions]), cycle: forcedBy.cycle };
    }
    return undefined;
  }
}
