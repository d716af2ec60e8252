import { Findings, type Citation, type Evidence, type HistoryVerdict } from "../anomaly.ts";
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
import { atNode, clientOf, outcomeNote, returned, show, showSome } from "../phrases.ts";
import { isRegisterWrite, writtenValue } from "./register.ts";
import { reportIfUnwritten } from "./unwritten.ts";
import { withWitnesses } from "../witness.ts";

export interface ConvergenceOptions {
  /** Nodes at which a final read must have succeeded. */
  readonly nodes?: readonly string[];
}

/**
 * Checks that the last final read at each node returns the same, for any model. The value on which the nodes of a
 * register agree must not be one that an acknowledged write or delete had replaced.
 */
export function checkConvergence(history: ClientHistory, options: ConvergenceOptions = {}): HistoryVerdict {
  return withWitnesses(history, (part) => judgeReplicas(part, options));
}

function judgeReplicas(history: ClientHistory, options: ConvergenceOptions): HistoryVerdict {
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
    if (dissenter === undefined) judgeFinalValue(operations, first, findings);
    else findings.add("divergence", () => explainDivergence({ operations, finals, isSet }, first, dissenter));
  }
  return findings.conclude("no final read succeeded");
}

/** Cites a change on which two final reads differ: the earliest for a set, the latest for a register. The read that lacks it is the culprit. */
function explainDivergence(
  { operations, finals, isSet }: { operations: ClientHistory; finals: ClientHistory; isSet: boolean },
  first: ClientOperation,
  dissenter: ClientOperation,
): Evidence {
  const disputed = isSet ? [...onlyIn(first.value, dissenter.value), ...onlyIn(dissenter.value, first.value)] : [];
  const changes = operations.filter(({ f, outcome }) => f !== "read" && outcome !== "fail");
  const lastCalls = new Map(changes.map(({ value, call }) => [identityOf(value), call]));
  const lastCallOf = (value: Datum): number => lastCalls.get(identityOf(value)) ?? Number.MAX_SAFE_INTEGER;
  const [element] = disputed.sort((a, b) => lastCallOf(a) - lastCallOf(b));
  const has = (read: ClientOperation): boolean => element !== undefined && onlyIn([element], read.value).length === 0;
  const [holder, other] = has(dissenter) ? [dissenter, first] : [first, dissenter];
  const wavering = [other, holder].find((read) => hasWavered(operations, read, isSet));
  const difference =
    wavering === undefined
      ? describeDifference(holder, other, element)
      : describeWavering([holder, other], { node: replicaOf(wavering), element });
  const shows = (read: ClientOperation, write: ClientOperation): boolean =>
    element === undefined
      ? identityOf(writtenValue(write)) === identityOf(read.value)
      : has(read) === (write.f === "add");
  const change = changes.findLast((write) => {
    if (element !== undefined) return identityOf(write.value) === identityOf(element);
    return isRegisterWrite(write) && (shows(first, write) || shows(dissenter, write));
  });
  const noteOf = (read: ClientOperation): string => {
    if (element !== undefined) return `${has(read) ? "has" : "lacks"} ${show(element)}`;
    return sameContent(first.value, read.value, isSet) ? "final read" : `differs from ${replicaOf(first)}`;
  };
  const culprit = change !== undefined && shows(dissenter, change) ? first : dissenter;
  const cited: Citation[] = change === undefined ? [] : [[change, outcomeNote(change)]];
  return {
    headline: `The replicas did not agree in the end: ${difference}`,
    expected: "the same final read at every node",
    observed: difference,
    culprit: [culprit, noteOf(culprit)],
    others: [...cited, ...finals.map((read): Citation => [read, noteOf(read)])],
  };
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

/** @param element  For a set: the element to name first. `a` has it, and `b` lacks it. */
function describeDifference(a: ClientOperation, b: ClientOperation, element: Datum | undefined): string {
  if (element === undefined) return `${replicaOf(a)} has ${show(a.value)}, and ${replicaOf(b)} has ${show(b.value)}`;
  const others = onlyIn(onlyIn(a.value, b.value), [element]);
  return `${replicaOf(b)} lacks ${showSome([element, ...others])}, which ${replicaOf(a)} has`;
}

/** True if the node of a read went back to a result that it had left, when nothing was changed any more. */
function hasWavered(operations: ClientHistory, { node }: ClientOperation, isSet: boolean): boolean {
  const quiet = operations.slice(operations.findLastIndex(({ f }) => f !== "read") + 1);
  const results = quiet.flatMap((read) => (read.node === node && read.outcome === "ok" ? [read.value] : []));
  const changed = results.filter((value, i) => i === 0 || !sameContent(value, results[i - 1] as Datum, isSet));
  return changed.some((value, i) => changed.slice(0, i).some((earlier) => sameContent(value, earlier, isSet)));
}

/** Such a node may pass its reads on, so the bad copy need not be its own. */
function describeWavering(
  [a, b]: readonly [ClientOperation, ClientOperation],
  { node, element }: { readonly node: string; readonly element: Datum | undefined },
): string {
  if (element === undefined)
    return `reads return ${show(a.value)} or ${show(b.value)}, and those at ${node} keep changing`;
  const others = onlyIn(onlyIn(a.value, b.value), [element]);
  return `some reads lack ${showSome([element, ...others])}, and those at ${node} keep changing`;
}

function judgeFinalValue(operations: ClientHistory, read: ClientOperation, findings: Findings): void {
  const writes = operations.filter(isRegisterWrite);
  const last = writes.findLast((write) => precedes(write, read));
  if (last === undefined) return;
  const { value } = read;
  const attempts = writes.filter((write) => identityOf(writtenValue(write)) === identityOf(value));
  // A register starts without a value, so `null` needs no write.
  if (value !== null && reportIfUnwritten(findings, { read, value, writes: attempts })) return;
  const sources = attempts.filter(({ outcome }) => outcome !== "fail");
  // A write without an answer may take effect late, but not if a read shows that it already had.
  const isSighting = (one: ClientOperation): boolean =>
    one.f === "read" && precedes(one, last) && identityOf(one.value) === identityOf(value);
  const isOlder = sources.every((source) => precedes(source, last));
  const sighting = !isOlder && sources.length === 1 && value !== null ? operations.find(isSighting) : undefined;
  if (!isOlder && sighting === undefined) return;
  const isDelete = last.f === "delete";
  const change = isDelete ? "a delete" : `a write of ${show(writtenValue(last))}`;
  findings.add(isDelete ? "resurrected" : "lost-write", () => ({
    headline: `${returned(read)} ${show(value)} in the end, after ${change} was acknowledged${atNode(last)}`,
    expected: `${show(writtenValue(last))}, or the value of a write that was not older`,
    observed: show(value),
    culprit: [read, "final read"],
    others: [
      ...sources.slice(-1).map((source): Citation => [source, "the older write"]),
      ...(sighting === undefined ? [] : [[sighting, "already sees it"] as const]),
      [last, "acknowledged"],
    ],
  }));
}
