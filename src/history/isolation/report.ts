// Puts the anomalies of transactions into words, and sorts them into those that a level forbids and those that it allows.
import {
  cite,
  createAnomaly,
  Findings,
  type Anomaly,
  type AnomalyKind,
  type CycleEdge,
  type CycleKind,
  type Evidence,
  type HistoryVerdict,
  type IsolationLevel,
} from "../anomaly.ts";
import type { ClientOperation, Datum } from "../client-operation.ts";
import { clientOf, show } from "../phrases.ts";
import { kindOfCycle, orderOfCycle, type Cycle } from "./cycles.ts";
import { Edge, type Dependency, type End } from "./dependencies.ts";
import { CLASS_OF_CYCLE, levelsThatForbid, type Prohibition } from "./levels.ts";
import type { Read, Transactions, Write } from "./transactions.ts";

const CYCLE_KINDS = Object.keys(CLASS_OF_CYCLE) as CycleKind[];

const GRAVEST_FIRST: readonly AnomalyKind[] = [
  "unexpected-value",
  "duplicate",
  "G1a",
  "G1b",
  "incompatible-order",
  "G0",
  "G1c",
  "G-single",
  "lost-update",
  "internal",
  "G-nonadjacent",
  "G2-item",
  ...CYCLE_KINDS.map((kind) => `${kind}-process` as const),
  ...CYCLE_KINDS.map((kind) => `${kind}-realtime` as const),
];

const EVERY_LEVEL = levelsThatForbid("writes");
const FROM_READ_COMMITTED = levelsThatForbid("writes-and-reads");
const ABOVE_READ_COMMITTED = levelsThatForbid("snapshot");

/** Edges that a headline spells out. */
const HEADLINE_EDGES_MAX = 4;

export class IsolationReport {
  readonly #transactions: Transactions;
  readonly #level: IsolationLevel;
  readonly #forbidden = new Findings(GRAVEST_FIRST);
  readonly #allowed = new Findings(GRAVEST_FIRST);

  constructor(transactions: Transactions, level: IsolationLevel) {
    this.#transactions = transactions;
    this.#level = level;
  }

  get isViolated(): boolean {
    return this.#forbidden.anomalies.length > 0;
  }

  doubt(reason: string): void {
    this.#forbidden.doubt(reason);
  }

  conclude(judged: number): HistoryVerdict {
    this.#forbidden.judged = judged;
    const verdict = this.#forbidden.conclude("no committed transaction read a key that a transaction wrote");
    return { ...verdict, allowed: this.#allowed.anomalies };
  }

  unwrittenValue(read: Read, value: Datum): void {
    this.#addRead({ kind: "unexpected-value", rulesOut: EVERY_LEVEL, read }, () => ({
      problem: `but no transaction wrote ${show(value)}`,
      expected: "only values that a transaction wrote",
    }));
  }

  duplicate(read: Read, write: Write): void {
    this.#addRead({ kind: "duplicate", rulesOut: this.#levelsAgainst([write]), read, other: write }, () => ({
      problem: `which has ${show(write.value)} twice`,
      expected: "each append once",
    }));
  }

  abortedRead(read: Read, write: Write): void {
    this.#addRead({ kind: "G1a", rulesOut: FROM_READ_COMMITTED, read, other: write }, () => ({
      problem: `although ${this.#client(write)}'s transaction with the ${this.#writeOf(write)} had failed`,
      expected: "no write of an aborted transaction",
    }));
  }

  intermediateRead(read: Read, write: Write): void {
    this.#addRead({ kind: "G1b", rulesOut: FROM_READ_COMMITTED, read, other: write }, () => ({
      problem: `in the middle of ${this.#client(write)}'s transaction, before its ${this.#writeOf(write.next as Write)}`,
      expected: "all writes of a transaction to a key, or none",
    }));
  }

  /** @param intruder  The append that the list has in the place of `write`. */
  missedOwnWrite(read: Read, write: Write, intruder = write): void {
    this.#addRead({ kind: "internal", rulesOut: this.#levelsAgainst([intruder]), read }, () => ({
      problem: `after its own ${this.#writeOf(write)} in the same transaction`,
      expected: "a read that shows the transaction's own writes last",
    }));
  }

  futureRead(read: Read, write: Write): void {
    this.#addRead({ kind: "internal", rulesOut: EVERY_LEVEL, read }, () => ({
      problem: `before its own ${this.#writeOf(write)} in the same transaction`,
      expected: "no write that the transaction has yet to make",
    }));
  }

  unrepeatableRead(read: Read, earlier: Read): void {
    this.#addRead({ kind: "internal", rulesOut: ABOVE_READ_COMMITTED, read }, () => ({
      problem: `after it had read ${show(earlier.value)} in the same transaction`,
      expected: "no changes within a transaction but its own",
    }));
  }

  /** @param writes  The appends at the first place where the two reads differ. */
  contradictingReads(read: Read, other: Read, writes: readonly Write[]): void {
    const rulesOut = this.#levelsAgainst(writes);
    const [own, others] = writes.map(({ value }) => show(value));
    this.#addRead({ kind: "incompatible-order", rulesOut, read, other }, () => ({
      problem: `but ${this.#client(other)} read ${show(other.value)}, with ${String(others)} in the place of ${String(own)}`,
      expected: "lists of which one is the beginning of the other",
    }));
  }

  reorderedAppends(read: Read, write: Write): void {
    const rulesOut = this.#levelsAgainst([write]);
    this.#addRead({ kind: "incompatible-order", rulesOut, read, other: write }, () => ({
      problem: `although ${this.#client(write)} appended ${show((write.previous as Write).value)} before ${show(write.value)} in one transaction`,
      expected: "the appends of a transaction in their order",
    }));
  }

  /** Two transactions made these reads of the same version, and both wrote the key afterwards. */
  lostUpdate(read: Read, other: Read): void {
    this.#addRead({ kind: "lost-update", rulesOut: ABOVE_READ_COMMITTED, read, other }, () => ({
      problem: `as did ${this.#client(other)}, and both transactions then wrote it and committed`,
      expected: "one of the two to abort, or to see the other's write",
    }));
  }

  /** @param unavoidableAt  For a cycle with supposed edges: the weakest prohibition that every order of the writes breaks. */
  cycle(found: Cycle, unavoidableAt?: Prohibition): void {
    const earliest = found.reduce(
      (best, { from }, index) => (from.txn < (found[best]?.from.txn ?? 0) ? index : best),
      0,
    );
    const cycle = [...found.slice(earliest), ...found.slice(0, earliest)];
    // Another order of the writes avoids the graver name of this cycle, if snapshot isolation can hold.
    const name = unavoidableAt?.cycles === "all" ? "G2-item" : kindOfCycle(cycle);
    const { cycles, order } = unavoidableAt ?? { cycles: CLASS_OF_CYCLE[name], order: orderOfCycle(cycle) };
    const kind = order === "none" ? name : (`${name}-${order}` as const);
    const isProven = cycles !== "writes" || this.#areAcknowledged(cycle.map(({ from }) => from));
    const rulesOut = levelsThatForbid(isProven ? cycles : "writes-and-reads", order);
    this.#add(kind, rulesOut, () => this.#explainCycle(kind, cycle));
  }

  #add(kind: AnomalyKind, rulesOut: readonly IsolationLevel[], create: () => Anomaly): void {
    const findings = rulesOut.includes(this.#level) ? this.#forbidden : this.#allowed;
    findings.addAnomaly(kind, () => ({ ...create(), rulesOut }));
  }

  #addRead(
    found: { kind: AnomalyKind; rulesOut: readonly IsolationLevel[]; read: Read; other?: Read | Write },
    describe: () => { problem: string; expected: string },
  ): void {
    const { kind, rulesOut, read, other } = found;
    this.#add(kind, rulesOut, () => {
      const { problem, expected } = describe();
      const noteOf = (step: Read | Write): string =>
        step.isWrite ? this.#writeOf(step) : `reads ${this.#keyOf(step)} as ${show(step.value)}`;
      const evidence: Evidence = {
        headline: `${kind}: ${this.#client(read)} read key ${this.#keyOf(read)} as ${show(read.value)}, ${problem}`,
        expected,
        observed: show(read.value),
        key: this.#keyOf(read),
        culprit: [this.#operation(read), noteOf(read)],
        others: other === undefined ? [] : [[this.#operation(other), noteOf(other)]],
      };
      return createAnomaly(kind, evidence);
    });
  }

  #explainCycle(kind: AnomalyKind, cycle: Cycle): Anomaly {
    const operations = cycle.map(({ from }) => this.#operation(from));
    const labels = cycle.map((_, index) => `T${index + 1}`);
    const clients = operations.map(clientOf);
    const names = new Set(clients).size === clients.length ? clients : labels;
    const next = (index: number): number => (index + 1) % cycle.length;
    const describe = (index: number, by: readonly string[]): string =>
      this.#describeEdge(cycle[index] as Dependency, { from: by[index] as string, to: by[next(index)] as string });
    const edges = cycle.map(({ kind: edgeKind, from, to, isSupposed }, index): CycleEdge => {
      const proviso = isSupposed === true ? " (if the writes had another order, that also closes a cycle)" : "";
      return {
        from: index,
        to: next(index),
        kind: Object.keys(Edge)[edgeKind] as CycleEdge["kind"],
        ...(from.step < 0 ? {} : { key: this.#keyOf(from), fromStep: from.step, toStep: to.step }),
        reason: `${describe(index, labels)}${proviso}`,
      };
    });
    const spelled = cycle.slice(0, HEADLINE_EDGES_MAX).map((_, index) => describe(index, names));
    const rest = cycle.length > spelled.length ? `; and so on, in a cycle of ${cycle.length} transactions` : "";
    const ends = operations.map((operation) => operation.return ?? operation.call);
    return {
      kind,
      headline: `${kind}: ${spelled.join("; ")}${rest}`,
      expected: `an order of the transactions that ${this.#level} allows`,
      observed: `the cycle ${edges.map((edge) => `${labels[edge.from] as string} -${edge.kind}→ `).join("")}T1`,
      count: 1,
      operations: operations.map((operation, index) => cite([operation, labels[index] as string])),
      culprit: ends.indexOf(ends.reduce((a, b) => Math.max(a, b))),
      cycle: edges,
    };
  }

  #describeEdge({ kind, from, to }: Dependency, names: { from: string; to: string }): string {
    switch (kind) {
      case Edge.ww:
        return `${names.to}'s ${this.#writeOf(to)} to key ${this.#keyOf(to)} came after ${names.from}'s ${this.#writeOf(from)}`;
      case Edge.wr:
        return `${names.to} read ${names.from}'s ${this.#writeOf(from)} to key ${this.#keyOf(from)}`;
      case Edge.rw:
        return `${names.from} read key ${this.#keyOf(from)} as ${show(this.#valueOf(from))} and missed ${names.to}'s ${this.#writeOf(to)}`;
      case Edge.process:
        return `${clientOf(this.#operation(from))} ran ${names.to} after ${names.from}`;
      default:
        return `${names.to} began after ${names.from} had committed`;
    }
  }

  #operation({ txn }: End): ClientOperation {
    return this.#transactions.operation(txn);
  }

  /** The levels against writes in an impossible order. Where reads may be dirty, they do not prove that a writer committed. */
  #levelsAgainst(writes: readonly End[]): readonly IsolationLevel[] {
    return this.#areAcknowledged(writes) ? EVERY_LEVEL : FROM_READ_COMMITTED;
  }

  #areAcknowledged(steps: readonly End[]): boolean {
    return steps.every((step) => this.#operation(step).outcome === "ok");
  }

  #client(step: End): string {
    return clientOf(this.#operation(step));
  }

  #keyOf({ txn, step }: End): string {
    const [, key] = this.#transactions.step(txn, step);
    return typeof key === "string" ? key : show(key);
  }

  #valueOf({ txn, step }: End): Datum {
    return this.#transactions.step(txn, step)[2];
  }

  #writeOf(step: End): string {
    return `${this.#transactions.hasLists ? "append" : "write"} of ${show(this.#valueOf(step))}`;
  }
}
