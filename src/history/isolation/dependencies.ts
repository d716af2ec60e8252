import { acknowledgedAt } from "../client-operation.ts";
import type { StepAt, Transactions } from "./transactions.ts";

/**
 * Kinds of edges. Where many transactions precede many others, the edges meet in a hub, which keeps their number linear.
 * The edge into a hub has the real kind, and the edges out of it are links.
 */
export const Edge = { ww: 0, wr: 1, rw: 2, process: 3, realtime: 4, rwLink: 5, realtimeLink: 6 } as const;
export type EdgeKind = (typeof Edge)[keyof typeof Edge];

/** One end of an edge: a transaction or a hub, and the step behind the edge, or −1. */
export type End = Pick<StepAt, "txn" | "step">;

/** An edge as an object. The graph itself keeps them in one array of integers. */
export interface Dependency {
  readonly kind: EdgeKind;
  readonly from: End;
  readonly to: End;
  /** Set if the edge follows from an order of writes that no read has shown. */
  readonly isSupposed?: boolean;
}

const FIELDS = 5;

/** Adya's direct serialization graph. Its nodes are the transactions, and then the hubs. */
export class Dependencies {
  readonly transactions: number;
  nodes: number;
  edges = 0;
  #fields = new Int32Array(16 * FIELDS);

  constructor(transactions: number) {
    this.transactions = transactions;
    this.nodes = transactions;
  }

  /** An edge from a transaction to itself is left out. */
  add(kind: EdgeKind, from: End, to: End): void {
    if (from.txn === to.txn) return;
    const at = this.edges++ * FIELDS;
    if (at === this.#fields.length) {
      const larger = new Int32Array(2 * at);
      larger.set(this.#fields);
      this.#fields = larger;
    }
    this.#fields[at] = kind;
    this.#fields[at + 1] = from.txn;
    this.#fields[at + 2] = to.txn;
    this.#fields[at + 3] = from.step;
    this.#fields[at + 4] = to.step;
  }

  addHub(): End {
    return whole(this.nodes++);
  }

  /** Adds that each of `reads` missed each of `writes`. No transaction may be in both lists. */
  addMisses(reads: readonly End[], writes: readonly End[]): void {
    if (reads.length === 0 || writes.length === 0) return;
    if (reads.length === 1 || writes.length === 1) {
      for (const read of reads) for (const write of writes) this.add(Edge.rw, read, write);
      return;
    }
    const hub = this.addHub();
    for (const read of reads) this.add(Edge.rw, read, hub);
    for (const write of writes) this.add(Edge.rwLink, hub, write);
  }

  kind(edge: number): EdgeKind {
    return this.#fields[edge * FIELDS] as EdgeKind;
  }

  from(edge: number): number {
    return this.#fields[edge * FIELDS + 1] as number;
  }

  to(edge: number): number {
    return this.#fields[edge * FIELDS + 2] as number;
  }

  get(edge: number): Dependency {
    return {
      kind: this.kind(edge),
      from: { txn: this.from(edge), step: this.#fields[edge * FIELDS + 3] as number },
      to: { txn: this.to(edge), step: this.#fields[edge * FIELDS + 4] as number },
    };
  }
}

function whole(txn: number): End {
  return { txn, step: -1 };
}

/** Links the transactions of each client. An unknown outcome ends a session, as it ends a process in Jepsen. */
export function addProcessOrder(graph: Dependencies, transactions: Transactions): void {
  const latest = new Map<string, number>();
  for (const [txn, { process, outcome, call }] of transactions.operations.entries()) {
    const previous = latest.get(process);
    // A prober does not wait for its previous transaction.
    const follows = previous !== undefined && (transactions.operations[previous]?.return ?? 0) <= call;
    if (follows && transactions.isCommitted(txn)) graph.add(Edge.process, whole(previous), whole(txn));
    if (outcome === "ok") latest.set(process, txn);
    else if (outcome === "info") latest.delete(process);
  }
}

/** Puts each transaction before all that began after its acknowledgement, through a chain of hubs along the time axis. */
export function addRealtimeOrder(graph: Dependencies, transactions: Transactions): void {
  const endOf = (txn: number): number => acknowledgedAt(transactions.operation(txn));
  const byEnd = [...transactions.operations.keys()].filter((txn) => endOf(txn) < Infinity);
  byEnd.sort((a, b) => endOf(a) - endOf(b));
  let ended = 0;
  let hub: End | undefined;
  for (const [txn, { call }] of transactions.operations.entries()) {
    if (!transactions.isCommitted(txn)) continue;
    const hasNewlyEnded = (): boolean => ended < byEnd.length && endOf(byEnd[ended] as number) < call;
    if (hasNewlyEnded()) {
      const next = graph.addHub();
      if (hub !== undefined) graph.add(Edge.realtimeLink, hub, next);
      while (hasNewlyEnded()) graph.add(Edge.realtime, whole(byEnd[ended++] as number), next);
      hub = next;
    }
    if (hub !== undefined) graph.add(Edge.realtimeLink, hub, whole(txn));
  }
}
