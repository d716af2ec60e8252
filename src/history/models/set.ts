import { Findings, type Citation, type HistoryVerdict } from "../anomaly.ts";
import {
  acknowledgedAt,
  identityOf,
  invalidValue,
  isList,
  lastFinalReads,
  precedes,
  requireFunctions,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
  type Datum,
  type Identity,
} from "../client-operation.ts";
import { atNode, describeLostWrites, outcomeNote, returned, show, showSome } from "../phrases.ts";
import { reportIfUnwritten } from "./unwritten.ts";
import { checkConvergence } from "./convergence.ts";
import { combineVerdicts, defineModel, marksFinalReads } from "./model.ts";
import { withWitnesses } from "../witness.ts";

export const setModel = defineModel({
  name: "set",
  promise: "keeps every acknowledged change of the set",
  functions: ["add", "remove"],
  roles: { add: "write" },
  isReadResult: isList,
  // A set is judged like Jepsen's `set-full`, which also requires the elements that were only read.
  check(history) {
    const verdict = checkSet(history, { keepsWhatWasRead: true });
    return marksFinalReads(history) ? combineVerdicts([verdict, checkConvergence(history)]) : verdict;
  },
});

export interface SetOptions {
  /**
   * Also require elements that a read returned although their `add` was never acknowledged, as Jepsen's `set-full` does.
   * Without this, the loss of such an element is among the verdict's `allowed` anomalies.
   */
  readonly keepsWhatWasRead?: boolean;
}

/** The adds and removes of each element, in the order of their calls. */
type Changes = ReadonlyMap<Identity, readonly ClientOperation[]>;

/**
 * Checks a history of `add`, `remove` and `read` of a set. Reads may be stale, but in the end every acknowledged change
 * must show.
 *
 * The end is the last final read at each node, or the last read of a history that marks none as final. A change counts
 * as lost if no node has it; `checkConvergence` reports nodes that differ.
 */
export function checkSet(history: ClientHistory, options: SetOptions = {}): HistoryVerdict {
  return withWitnesses(history, (part) => judgeSets(part, options));
}

function judgeSets(history: ClientHistory, options: SetOptions): HistoryVerdict {
  requireFunctions(history, "set", ["add", "remove", "read"]);
  const findings = new Findings(["lost-write", "resurrected", "unexpected-value", "failed-write-visible", "duplicate"]);
  const ofReads = options.keepsWhatWasRead === true ? findings : new Findings(["lost-write"]);
  const marksFinalReads = history.some(({ isFinal }) => isFinal === true);
  for (const operations of splitByKey(history)) {
    const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
    const changes = Map.groupBy(
      operations.filter(({ f }) => f !== "read"),
      ({ value }) => identityOf(value),
    );
    const firstReads = judgeReads(reads, changes, findings);
    const finals = marksFinalReads ? lastFinalReads(operations) : reads.slice(-1);
    if (finals.length > 0) judgeEnd({ finals, changes, firstReads, ofReads }, findings);
    else if (operations.some(({ outcome }) => outcome === "ok")) findings.doubt("no final read of the set succeeded");
  }
  return findings.conclude("no add was acknowledged before the final read", ofReads);
}

function elementsOf(read: ClientOperation): readonly Datum[] {
  if (read.value === null) return [];
  if (!isList(read.value)) throw invalidValue(read, "a list of the set's elements");
  return read.value;
}

/** @returns For each element, the read that returned it first. */
function judgeReads(reads: ClientHistory, changes: Changes, findings: Findings): Map<Identity, ClientOperation> {
  const firstReads = new Map<Identity, ClientOperation>();
  const latestReads = new Map<Identity, ClientOperation>();
  for (const read of [...reads].sort((a, b) => acknowledgedAt(a) - acknowledgedAt(b)))
    for (const value of elementsOf(read)) {
      const element = identityOf(value);
      const latest = latestReads.get(element);
      latestReads.set(element, read);
      if (latest === read)
        findings.add("duplicate", () => ({
          headline: `${returned(read)} a set that has ${show(value)} twice`,
          expected: "each element once",
          observed: `${show(value)} twice`,
          culprit: [read, `has ${show(value)} twice`],
        }));
      if (latest !== undefined) continue;
      firstReads.set(element, read);
      reportIfUnwritten(findings, { read, value, writes: changes.get(element)?.filter(({ f }) => f === "add") ?? [] });
    }
  return firstReads;
}

interface End {
  readonly finals: ClientHistory;
  readonly changes: Changes;
  readonly firstReads: ReadonlyMap<Identity, ClientOperation>;
  /** Receives the losses of elements that were only read. */
  readonly ofReads: Findings;
}

interface Loss {
  readonly value: Datum;
  /** The acknowledged add, or else a read that had the element. */
  readonly proof: ClientOperation;
  readonly seen?: ClientOperation;
}

function judgeEnd({ finals, changes, firstReads, ofReads }: End, findings: Findings): void {
  const contents = finals.map((read) => new Set(elementsOf(read).map(identityOf)));
  const earliest = finals.reduce((a, b) => (a.call < b.call ? a : b));
  const losses = new Map<Findings, Loss[]>([
    [findings, []],
    [ofReads, []],
  ]);
  for (const [element, attempts] of changes) {
    const seen = firstReads.get(element);
    const settling = findSettlingChange(attempts, earliest);
    const wasOnlyRead = attempts.every(({ f }) => f === "add");
    const proof = settling ?? (wasOnlyRead && seen !== undefined && precedes(seen, earliest) ? seen : undefined);
    if (proof === undefined) continue;
    const receiver = proof === settling ? findings : ofReads;
    receiver.judged++;
    const { value } = attempts[0] as ClientOperation;
    if (proof.f !== "remove") {
      const isLost = !contents.some((content) => content.has(element));
      if (isLost) losses.get(receiver)?.push({ value, proof, ...(seen && { seen }) });
    } else if (contents.every((content) => content.has(element)))
      findings.add("resurrected", () => ({
        headline: `${returned(earliest)} ${show(value)} in the end, after its removal was acknowledged${atNode(proof)}`,
        expected: `a set without ${show(value)}`,
        observed: `a set with ${show(value)}`,
        culprit: [earliest, `has ${show(value)}`],
        others: [[proof, "acknowledged"], ...finals.map((read): Citation => [read, `has ${show(value)}`])],
      }));
  }
  for (const [receiver, lost] of losses) reportLosses(lost, { finals, changes, earliest }, receiver);
}

function reportLosses(
  lost: readonly Loss[],
  { finals, changes, earliest }: Pick<End, "finals" | "changes"> & { readonly earliest: ClientOperation },
  findings: Findings,
): void {
  const proofs = lost.map(({ proof }) => proof);
  const areAcknowledged = proofs.every(({ f }) => f === "add");
  for (const { value, proof, seen } of lost)
    findings.add("lost-write", () => {
      const fact = proof.f === "add" ? `its add was acknowledged${atNode(proof)}` : "an earlier read had it";
      const sighting: Citation[] = seen === undefined ? [] : [[seen, `has ${show(value)}`]];
      const add =
        proof.f === "add"
          ? proof
          : (changes.get(identityOf(value))?.find(({ outcome }) => outcome !== "fail") ?? proof);
      const others = lost.length > 1 ? `; ${lost.length} elements are lost in all` : "";
      const nodes = proofs.map(({ node }) => node);
      return {
        headline:
          lost.length > 1 && areAcknowledged
            ? describeLostWrites(lost.length, nodes)
            : `${returned(earliest)} a set without ${show(value)} in the end, although ${fact}${others}`,
        ...(areAcknowledged && { lost: proofs }),
        expected: "every acknowledged element in the final read",
        observed: `no ${showSome(lost.map((one) => one.value))}`,
        culprit: [earliest, `lacks ${show(value)}`],
        others: [
          ...sighting,
          [add, outcomeNote(add)],
          ...finals.map((read): Citation => [read, `lacks ${show(value)}`]),
        ],
      };
    });
}

/** The change that decides whether `read` has an element: it precedes the read, and follows every opposite change. */
function findSettlingChange(attempts: ClientHistory, read: ClientOperation): ClientOperation | undefined {
  const last = attempts.findLast((attempt) => precedes(attempt, read));
  if (last === undefined) return undefined;
  const opposites = attempts.filter(({ f, outcome }) => f !== last.f && outcome !== "fail");
  return opposites.every((opposite) => precedes(opposite, last)) ? last : undefined;
}
