import { Findings, type Citation, type HistoryVerdict } from "../anomaly.ts";
import {
  identityOf,
  isList,
  lastFinalReads,
  precedes,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
  type Datum,
} from "../client-operation.ts";
import { atNode, clientOf, returned, show, showSome } from "../phrases.ts";
import { isRegisterWrite, writtenValue } from "./register.ts";
import { reportIfUnwritten } from "./unwritten.ts";

export interface ConvergenceOptions {
  /** Nodes at which a final read must have succeeded. */
  readonly nodes?: readonly string[];
}

/**
 * Judges the last final read at each node, for any model: all nodes return the same. The value on which the nodes of a
 * register agree must not be one that an acknowledged write or delete had replaced.
 */
export function checkConvergence(history: ClientHistory, options: ConvergenceOptions = {}): HistoryVerdict {
  const findings = new Findings([
    "divergence",
    "resurrected",
    "lost-write",
    "unexpected-value",
    "failed-write-visible",
  ]);
  for (const operations of splitByKey(history)) {
    const finals = lastFinalReads(operations);
    const [first, ...others] = finals;
    const silent = options.nodes?.find((node) => !finals.some((read) => read.node === node));
    if (silent !== undefined) findings.doubt(`no final read succeeded at ${silent}`);
    if (first === undefined) {
      if (operations.some(({ outcome }) => outcome === "ok")) findings.doubt("no final read succeeded");
      continue;
    }
    findings.judged += finals.length;
    const isSet = operations.some(({ f }) => f === "add");
    const dissenter = others.find((read) => !sameContent(first.value, read.value, isSet));
    if (dissenter === undefined) judgeFinalValue(operations.filter(isRegisterWrite), first, findings);
    else
      findings.add("divergence", () => {
        const difference = describeDifference(first, dissenter, isSet);
        const noteOf = (read: ClientOperation): string =>
          sameContent(first.value, read.value, isSet) ? "final read" : `differs from ${replicaOf(first)}`;
        return {
          headline: `The replicas did not agree in the end: ${difference}`,
          expected: "the same final read at every node",
          observed: difference,
          culprit: [dissenter, noteOf(dissenter)],
          others: finals.map((read): Citation => [read, noteOf(read)]),
        };
      });
  }
  return findings.conclude("no final read succeeded");
}

/** True if two reads returned the same. The order of a set's elements does not count. */
export function sameContent(a: Datum, b: Datum, isSet: boolean): boolean {
  if (isSet && (isList(a) || isList(b))) return onlyIn(a, b).length === 0 && onlyIn(b, a).length === 0;
  return identityOf(a) === identityOf(b);
}

function onlyIn(set: Datum, other: Datum): Datum[] {
  const excluded = new Set(isList(other) ? other.map(identityOf) : []);
  return isList(set) ? set.filter((element) => !excluded.has(identityOf(element))) : [];
}

function replicaOf(read: ClientOperation): string {
  return read.node ?? clientOf(read);
}

function describeDifference(a: ClientOperation, b: ClientOperation, isSet: boolean): string {
  const lacking = (owner: ClientOperation, other: ClientOperation): string | undefined => {
    const elements = isSet ? onlyIn(owner.value, other.value) : [];
    if (elements.length === 0) return undefined;
    return `${replicaOf(other)} lacks ${showSome(elements)}, which ${replicaOf(owner)} has`;
  };
  return (
    lacking(a, b) ?? lacking(b, a) ?? `${replicaOf(a)} has ${show(a.value)}, and ${replicaOf(b)} has ${show(b.value)}`
  );
}

function judgeFinalValue(writes: ClientHistory, read: ClientOperation, findings: Findings): void {
  const last = writes.findLast((write) => precedes(write, read));
  if (last === undefined) return;
  const { value } = read;
  const attempts = writes.filter((write) => identityOf(writtenValue(write)) === identityOf(value));
  // A register starts without a value, so `null` needs no write.
  if (value !== null && reportIfUnwritten(findings, { read, value, writes: attempts })) return;
  const sources = attempts.filter(({ outcome }) => outcome !== "fail");
  if (!sources.every((source) => precedes(source, last))) return;
  const isDelete = last.f === "delete";
  const change = isDelete ? "a delete" : `a write of ${show(writtenValue(last))}`;
  findings.add(isDelete ? "resurrected" : "lost-write", () => ({
    headline: `${returned(read)} ${show(value)} in the end, after ${change} was acknowledged${atNode(last)}`,
    expected: `${show(writtenValue(last))}, or the value of a write that was not older`,
    observed: show(value),
    culprit: [read, "final read"],
    others: [...sources.slice(-1).map((source): Citation => [source, "the older write"]), [last, "acknowledged"]],
  }));
}
