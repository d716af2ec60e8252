import { isList, type ClientOperation, type Datum } from "./client-operation.ts";
import type { IsolationLevel } from "./isolation-levels.ts";

export { ISOLATION_LEVELS, type IsolationLevel } from "./isolation-levels.ts";

/** Cycles of dependencies, as Adya names them. G-nonadjacent is a G2-item in which no two `rw` edges follow each other. */
export type CycleKind = "G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2-item";

export type TransactionAnomalyKind =
  | CycleKind
  /** The cycle needs the order of one client's transactions, or the order of real time. */
  | `${CycleKind}-${"process" | "realtime"}`
  | "G1a"
  | "G1b"
  | "lost-update"
  | "internal"
  | "incompatible-order"
  | "duplicate"
  | "unexpected-value";

export type AnomalyKind =
  | TransactionAnomalyKind
  | "stale-read"
  | "took-effect-twice"
  | "not-linearizable"
  | "lost-write"
  | "failed-write-visible"
  | "resurrected"
  | "divergence"
  | "wrong-total"
  | "negative-balance"
  | "two-holders"
  | "token-order"
  | "offset-conflict"
  | "reordered"
  | "poll-skip";

/** An operation of an anomaly. A long list in its value is cut to its end. */
export interface CitedOperation extends ClientOperation {
  /** Its part in the anomaly, in a few words: `acknowledged`, `lacks 17`. */
  readonly note: string;
}

/** A reason why one transaction must come before another. */
export interface CycleEdge {
  /** Indexes into the operations of the anomaly. */
  readonly from: number;
  readonly to: number;
  /**
   * `ww`: `to` overwrote a write of `from`. `wr`: `to` read a write of `from`. `rw`: `from` missed a write of `to`.
   * `process`: one client ran both in this order. `realtime`: `from` was acknowledged before `to` began.
   */
  readonly kind: "ww" | "wr" | "rw" | "process" | "realtime";
  readonly key?: string;
  /** Indexes of the read or write behind the edge, within the value of each transaction. */
  readonly fromStep?: number;
  readonly toStep?: number;
  /** One sentence, in which `T1` is the first operation of the anomaly. */
  readonly reason: string;
}

/** Operations that contradict each other. Every text and picture of a failed history is made from this. */
export interface Anomaly {
  readonly kind: AnomalyKind;
  /** One sentence with values, without a full stop: `n3 returned 34 after a write of 45 was acknowledged`. */
  readonly headline: string;
  readonly expected: string;
  readonly observed: string;
  readonly key?: string;
  /** Number of cases of this kind that were found. The other fields describe one of them. */
  readonly count: number;
  /** In the order of the cycle if there is one, and otherwise in the order of their calls. */
  readonly operations: readonly CitedOperation[];
  /** Index of the operation with which the contradiction was complete. */
  readonly culprit: number;
  readonly cycle?: readonly CycleEdge[];
  /** For a wrong sum, whose operations are too many to list: their numbers and amounts, as a clause. */
  readonly tally?: string;
  /** For lost elements and messages: the `call` of each lost write. Of more than 1,000, an even sample. */
  readonly lost?: readonly number[];
  /** For transactions: the levels that forbid it. */
  readonly rulesOut?: readonly IsolationLevel[];
}

/** The result of every checker. */
export interface HistoryVerdict {
  readonly verdict: "holds" | "violated" | "inconclusive";
  /** One of each kind, the gravest first. */
  readonly anomalies: readonly Anomaly[];
  /** Number of operations that could have shown an anomaly. */
  readonly judged: number;
  /** Reason for `inconclusive`. */
  readonly reason?: string;
  /** Anomalies that the options allow, such as those of a weak isolation level. */
  readonly allowed?: readonly Anomaly[];
}

/** An operation with its note. */
export type Citation = readonly [operation: ClientOperation, note: string];

/** The words and operations of one case of an anomaly. */
export interface Evidence extends Pick<Anomaly, "headline" | "expected" | "observed" | "key" | "tally"> {
  readonly culprit: Citation;
  readonly others?: readonly Citation[];
  /** All lost writes. */
  readonly lost?: readonly ClientOperation[];
}

const LOST_MAX = 1_000;

/** Items of a list that an anomaly keeps. A read of a set can have millions. */
const ITEMS_MAX = 50;

export function cite([operation, note]: Citation): CitedOperation {
  const { value, f } = operation;
  // The edges of a cycle refer to the steps of a transaction, so all of those stay.
  return { ...operation, value: f === "txn" && isList(value) ? value.map(cutLists) : cutLists(value), note };
}

function cutLists(value: Datum): Datum {
  if (!isList(value)) return value;
  return [...(value.length > ITEMS_MAX ? ["…"] : []), ...value.slice(-ITEMS_MAX).map(cutLists)];
}

export function createAnomaly(kind: AnomalyKind, evidence: Evidence): Anomaly {
  const { culprit, others = [], lost, tally, headline, expected, observed, key = culprit[0].key } = evidence;
  const citations = [culprit, ...others]
    .filter(([operation], index, all) => all.findIndex(([other]) => other === operation) === index)
    .sort(([a], [b]) => a.call - b.call);
  return {
    kind,
    headline,
    expected,
    observed,
    ...(key === undefined ? {} : { key }),
    ...(tally === undefined ? {} : { tally }),
    count: 1,
    operations: citations.map(cite),
    culprit: citations.indexOf(culprit),
    ...(lost === undefined ? {} : { lost: sampleCalls(lost) }),
  };
}

function sampleCalls(operations: readonly ClientOperation[]): number[] {
  const stride = Math.ceil(operations.length / LOST_MAX);
  return operations.filter((_, index) => index % stride === 0).map(({ call }) => call);
}

/** Collects the findings of a checker: the first case of each kind, and the number of all. */
export class Findings {
  /** Number of operations that could have shown an anomaly. */
  judged = 0;
  readonly #gravestFirst: readonly AnomalyKind[];
  readonly #found = new Map<AnomalyKind, { readonly first: Anomaly; count: number }>();
  #doubt: string | undefined;

  /** @param gravestFirst  The kinds that the checker can find. */
  constructor(gravestFirst: readonly AnomalyKind[]) {
    this.#gravestFirst = gravestFirst;
  }

  /** @param explain  Called only for the first case of the kind. */
  add(kind: AnomalyKind, explain: () => Evidence): void {
    this.addAnomaly(kind, () => createAnomaly(kind, explain()));
  }

  addAnomaly(kind: AnomalyKind, create: () => Anomaly): void {
    const known = this.#found.get(kind);
    if (known === undefined) this.#found.set(kind, { first: create(), count: 1 });
    else known.count++;
  }

  /** Notes that a part of the history could not be judged, so that it cannot pass. */
  doubt(reason: string): void {
    this.#doubt ??= reason;
  }

  get anomalies(): Anomaly[] {
    return [...this.#found.values()]
      .map(({ first, count }) => ({ ...first, count }))
      .sort((a, b) => this.#gravestFirst.indexOf(a.kind) - this.#gravestFirst.indexOf(b.kind));
  }

  /**
   * @param nothingJudged  Reason for `inconclusive` if no operation was judged.
   * @param lesser  Findings that break no promise, unless they are these.
   */
  conclude(nothingJudged: string, lesser?: Findings): HistoryVerdict {
    const allowed = lesser === undefined || lesser === this ? [] : lesser.anomalies;
    return { ...this.#decide(nothingJudged), ...(allowed.length > 0 && { allowed }) };
  }

  #decide(nothingJudged: string): HistoryVerdict {
    const { judged, anomalies } = this;
    if (anomalies.length > 0) return { verdict: "violated", anomalies, judged };
    const reason = this.#doubt ?? (judged === 0 ? nothingJudged : undefined);
    if (reason !== undefined) return { verdict: "inconclusive", anomalies, judged, reason };
    return { verdict: "holds", anomalies, judged };
  }
}
