// Infers the order of one key's versions from its reads, and with it the dependencies between transactions.
import { identityOf, invalidValue, isList, type Datum } from "../client-operation.ts";
import { Edge, type Dependencies } from "./dependencies.ts";
import type { IsolationReport } from "./report.ts";
import type { KeySteps, Read, Transactions, Write } from "./transactions.ts";
import type { Chain, OpenKey } from "./write-orders.ts";

/** The state that the analysis of each key adds to. */
export interface Analysis {
  readonly transactions: Transactions;
  readonly graph: Dependencies;
  readonly report: IsolationReport;
  readonly openKeys: OpenKey[];
}

/** A read of a list, as the committed appends that it shows. */
interface ListRead {
  readonly read: Read;
  readonly appends: readonly Write[];
  /** Number of those that come before the reader's own. */
  readonly foreign: number;
}

/** A list shows its whole past: every read must be the beginning of the longest, which gives the order of the appends. */
export function analyzeList(key: KeySteps, analysis: Analysis): void {
  const { graph, report } = analysis;
  const reads = key.reads.flatMap((read) => resolveList(read, key, analysis) ?? []);
  const longest = reads.reduce<ListRead | undefined>(
    (best, one) => (one.appends.length > (best?.appends.length ?? 0) ? one : best),
    undefined,
  );
  const order = longest?.appends ?? [];
  const observed = new Set<Write>();
  for (const [index, append] of order.entries()) {
    const { read } = longest as ListRead;
    if (observed.has(append)) return report.duplicate(read, append);
    if (append.previous !== undefined && !observed.has(append.previous)) return report.reorderedAppends(read, append);
    observed.add(append);
    if (index > 0) graph.add(Edge.ww, order[index - 1] as Write, append);
  }

  const readers = new Map<Write | undefined, Read[]>();
  for (const [index, listRead] of reads.entries()) {
    const { read, appends, foreign } = listRead;
    const differsAt = appends.findIndex((append, place) => append !== order[place]);
    if (differsAt >= 0) {
      report.contradictingReads(read, (longest as ListRead).read, [appends[differsAt], order[differsAt]] as Write[]);
      continue;
    }
    const earlier = reads[index - 1];
    if (earlier?.read.txn === read.txn && earlier.foreign !== foreign) report.unrepeatableRead(read, earlier.read);
    // A read behind the transaction's own append adds nothing to the `ww` edge of that append.
    if (read.ownWrite === undefined) addRead({ read, version: appends.at(-1), readers }, analysis);
  }
  for (const [index, next] of order.entries()) {
    const missing = readers.get(order[index - 1]) ?? [];
    findUpdater(missing, key, report);
    for (const read of missing) graph.add(Edge.rw, read, next);
  }
  orderUnobserved({ key, last: order.at(-1), observed, readers: readers.get(order.at(-1)) ?? [] }, analysis);
}

/** @returns `undefined` if the read has an anomaly that makes it useless as evidence of the order. */
function resolveList(read: Read, key: KeySteps, { transactions, report }: Analysis): ListRead | undefined {
  const elements = read.value ?? [];
  if (!isList(elements)) throw invalidValue(transactions.operation(read.txn), "a list as the result of each read");
  const appends: Write[] = [];
  for (const element of elements) {
    const append = key.writes.get(identityOf(element));
    if (append === undefined) {
      report.unwrittenValue(read, element);
      return undefined;
    }
    if (append.txn === read.txn && append.step > read.step) {
      report.futureRead(read, append);
      return undefined;
    }
    if (transactions.isCommitted(append.txn)) appends.push(append);
    else if (transactions.operation(append.txn).outcome === "fail") report.abortedRead(read, append);
  }
  let foreign = appends.length;
  for (let own = read.ownWrite; own !== undefined; own = own.previous)
    if (appends[--foreign] !== own) {
      report.missedOwnWrite(read, own, appends[foreign]);
      return undefined;
    }
  return { read, appends, foreign };
}

/** Committed appends that no read shows come after all that one does, in an unknown order. */
function orderUnobserved(
  list: { key: KeySteps; last: Write | undefined; observed: ReadonlySet<Write>; readers: readonly Read[] },
  { transactions, graph, report, openKeys }: Analysis,
): void {
  const { key, last, observed, readers } = list;
  const unobserved = [...key.lastWrites.values()].filter(
    (append) => transactions.isCommitted(append.txn) && !observed.has(append) && append.txn !== last?.txn,
  );
  if (last !== undefined) for (const append of unobserved) graph.add(Edge.ww, last, append);
  const updater = findUpdater(readers, key, report);
  const bystanders = readers.filter(({ txn }) => !key.lastWrites.has(txn));
  graph.addMisses(bystanders, unobserved);
  const others = unobserved.filter(({ txn }) => txn !== updater?.txn);
  if (updater !== undefined) graph.addMisses([updater], others);
  if (unobserved.length < 2) return;
  openKeys.push({
    known: { last: updater === undefined ? undefined : key.lastWrites.get(updater.txn), readers: [] },
    unordered: others.map((append) => ({ first: append, last: append, readers: [] })),
  });
}

/**
 * A register shows only its last write. One version is known to follow another only if its writer had read the other.
 *
 * @param initial  The value before the first write.
 */
export function analyzeRegister(key: KeySteps, analysis: Analysis, initial: Datum): void {
  const { transactions, graph, report, openKeys } = analysis;
  const readers = new Map<Write | undefined, Read[]>();
  for (const read of key.reads) {
    const { ownWrite, previous, value } = read;
    const version = key.writes.get(identityOf(value));
    if (ownWrite !== undefined) {
      if (identityOf(value) !== identityOf(ownWrite.value)) report.missedOwnWrite(read, ownWrite);
      continue;
    }
    if (previous !== undefined && identityOf(previous.value) !== identityOf(value))
      report.unrepeatableRead(read, previous);
    if (version === undefined) {
      if (identityOf(value) === identityOf(initial)) addRead({ read, version, readers }, analysis);
      else report.unwrittenValue(read, value);
    } else if (version.txn === read.txn) report.futureRead(read, version);
    else if (transactions.isCommitted(version.txn)) addRead({ read, version, readers }, analysis);
    else if (transactions.operation(version.txn).outcome === "fail") report.abortedRead(read, version);
  }

  const bystandersOf = (version: Write | undefined): Read[] =>
    readers.get(version)?.filter(({ txn }) => !key.lastWrites.has(txn)) ?? [];
  const updaters = Map.groupBy([...readers.values()].flat(), ({ txn }) => txn);
  const successors = new Map<Write | undefined, Write>();
  for (const [version, reads] of readers) {
    const updater = findUpdater(reads, key, report);
    // A transaction that read two versions has been reported, and would join two chains.
    if (updater === undefined || updaters.get(updater.txn)?.some(differsFrom(updater)) === true) continue;
    const successor = key.lastWrites.get(updater.txn) as Write;
    successors.set(version, successor);
    graph.addMisses(bystandersOf(version), [successor]);
  }
  const endOfChain = (first: Write | undefined): { last: Write | undefined; readers: Read[] } => {
    let last = first;
    while (successors.has(last)) last = successors.get(last);
    return { last, readers: bystandersOf(last) };
  };
  const blindWrites = [...key.lastWrites.values()].filter(
    ({ txn }) => transactions.isCommitted(txn) && !updaters.has(txn),
  );
  const known = endOfChain(undefined);
  graph.addMisses(readers.get(undefined) ?? [], blindWrites);
  if (known.last !== undefined) graph.addMisses(known.readers, blindWrites);
  const unordered = blindWrites.map((first): Chain => ({ first, ...endOfChain(first) }));
  if (unordered.length > 0) openKeys.push({ known, unordered });
}

function differsFrom(read: Read): (other: Read) => boolean {
  return (other) => identityOf(other.value) !== identityOf(read.value);
}

/** Notes the read of a version that another transaction wrote, or of the initial one, which has no write. */
function addRead(
  found: { read: Read; version: Write | undefined; readers: Map<Write | undefined, Read[]> },
  { graph, report }: Analysis,
): void {
  const { read, version, readers } = found;
  if (version?.next !== undefined) return report.intermediateRead(read, version);
  if (version !== undefined) graph.add(Edge.wr, version, read);
  const others = readers.get(version);
  if (others === undefined) readers.set(version, [read]);
  else others.push(read);
}

/** Of the reads of one version, the first whose transaction then wrote the key. Each further one is a lost update. */
function findUpdater(reads: readonly Read[], key: KeySteps, report: IsolationReport): Read | undefined {
  const updates = reads.filter(({ txn }, index) => key.lastWrites.has(txn) && reads[index - 1]?.txn !== txn);
  const [first, ...others] = updates;
  for (const other of others) report.lostUpdate(other, first as Read);
  return first;
}
