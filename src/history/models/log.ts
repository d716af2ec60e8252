// A log with offsets, as in Kafka or NATS. Each key is a topic, in which a record has one offset. Offsets may have gaps.
//
//   send 7  → [3, 7]                                   the record 7 is acknowledged at the offset 3
//   poll    → { from: 2, records: [[2, 5], [4, 9]] }   skips the offset 3
//
// Jepsen and Maelstrom write `[[:send k 7]]` and `[[:poll {k [[2 5]]}]]`, with several steps in a transaction, and without `from`.
// `readLogs` turns both forms into the sends and polls of each topic.
import { Findings, type Citation, type HistoryVerdict } from "../anomaly.ts";
import {
  identityOf,
  inCallOrder,
  invalidValue,
  isList,
  isRecord,
  precedes,
  requireFunctions,
  type ClientHistory,
  type ClientOperation,
  type Datum,
  type Identity,
} from "../client-operation.ts";
import { atNode, clientOf, describeLostWrites, outcomeNote, returned, show, showSome } from "../phrases.ts";
import { defineModel } from "./model.ts";
import { reportIfUnwritten } from "./unwritten.ts";

type LogRecord = readonly [offset: number, value: Datum];

/** Its `value` is that of the record. */
interface Send extends ClientOperation {
  readonly offset?: number;
}

/** A poll of one topic that succeeded. */
interface Poll {
  readonly operation: ClientOperation;
  /** The first offset that it asked for, if that is known. */
  readonly from: number | undefined;
  readonly records: readonly LogRecord[];
}

/** The operations on one topic, in the order of their calls. */
interface Log {
  readonly sends: Send[];
  readonly polls: Poll[];
  /** `commit` and `committed`. */
  readonly progress: ClientOperation[];
}

/** The first evidence that a value has an offset. */
interface Sighting {
  readonly offset: number;
  readonly value: Datum;
  readonly cite: () => Citation;
}

const STEP_FUNCTIONS = ["send", "poll", "txn"];
/** Jepsen's tests also record these, which say nothing about the records. */
const IGNORED_FUNCTIONS = ["crash", "debug-topic-partitions"];
const FUNCTIONS = [...STEP_FUNCTIONS, "commit", "committed", "assign", "subscribe"];
/** Records on each side of the disputed offset that a cited poll shows. */
const CONTEXT = 2;

export const logModel = defineModel({
  name: "log",
  promise: "keeps each acknowledged record at one offset, and delivers all in order",
  functions: FUNCTIONS,
  roles: { send: "pair-write", poll: "read", committed: "read" },
  isShownBy: (history) => history.some(({ f, value }) => (f === "txn" ? hasSteps(value) : FUNCTIONS.includes(f))),
  check: (history) => checkLog(history),
});

export interface LogOptions {
  /**
   * Whether a record that was polled must stay, although its send was never acknowledged. If false, its loss is among the verdict's
   * `allowed` anomalies. By default it is not judged.
   */
  readonly keepsWhatWasRead?: boolean;
}

/**
 * Checks a history of sends and polls of a log such as Kafka's. Polls may lag for any time, but the final ones must
 * return every acknowledged record. The isolation of transactions is not checked.
 */
export function checkLog(history: ClientHistory, { keepsWhatWasRead }: LogOptions = {}): HistoryVerdict {
  requireFunctions(history, "log", [...FUNCTIONS, ...IGNORED_FUNCTIONS]);
  const findings = new Findings([
    "lost-write",
    "offset-conflict",
    "duplicate",
    "unexpected-value",
    "failed-write-visible",
    "reordered",
    "poll-skip",
  ]);
  const ofReads = keepsWhatWasRead === true ? findings : new Findings(["lost-write"]);
  const losses: Loss[] = [];
  const logs = readLogs(history);
  for (const log of logs) {
    const sightings = judgeOffsets(log, findings);
    const lost = findLosses(log, findings);
    const lostOffsets = new Set(lost.map(({ send }) => send.offset));
    const kept = sightings.filter(({ offset }) => !lostOffsets.has(offset));
    judgeSendOrder(log.sends, findings);
    for (const poll of log.polls) judgePoll(poll, kept, findings);
    judgeProgress(log.progress, kept, findings);
    for (const loss of lost) losses.push(loss);
  }
  reportLosses(losses, findings);
  if (keepsWhatWasRead !== undefined) for (const log of logs) judgePolledRecords(log, ofReads);
  return findings.conclude("no poll followed an acknowledged send", ofReads);
}

function hasSteps(value: Datum): value is readonly (readonly Datum[])[] {
  const isStep = (step: Datum): boolean => isList(step) && (step[0] === "send" || step[0] === "poll");
  return isList(value) && value.length > 0 && value.every(isStep);
}

function isOffset(value: Datum | undefined): value is number {
  return Number.isSafeInteger(value);
}

function readLogs(history: ClientHistory): Log[] {
  const logs = new Map<string | undefined, Log>();
  const findLog = (key: string | undefined): Log => {
    const log = logs.get(key) ?? { sends: [], polls: [], progress: [] };
    logs.set(key, log);
    return log;
  };
  const consumers = new Consumers();
  for (const operation of inCallOrder(history)) {
    const { f, key, value, outcome, process } = operation;
    if (f === "commit" || f === "committed") findLog(key).progress.push(operation);
    else if (!STEP_FUNCTIONS.includes(f)) consumers.reassign(process, { isManaged: f === "subscribe" });
    else if (hasSteps(value)) readSteps(operation, findLog, consumers);
    else if (f === "txn") throw invalidValue(operation, 'a list of steps, such as [["send", "k", 7], ["poll"]]');
    else if (f === "send") findLog(key).sends.push(readSend(operation));
    else if (outcome === "ok") {
      const { from, records = null } = isRecord(value) ? value : {};
      if (!isOffset(from))
        throw invalidValue(operation, '{"from": 2, "records": [[2, 5]]}, or steps such as [["poll", {"k": [[2, 5]]}]]');
      findLog(key).polls.push({ operation, from, records: readRecords(operation, records) });
    }
  }
  return [...logs.values()];
}

function readSteps(operation: ClientOperation, findLog: (key: string) => Log, consumers: Consumers): void {
  const { process, outcome } = operation;
  for (const [f, subject = null, value = null] of operation.value as readonly (readonly Datum[])[]) {
    if (f === "send") {
      const key = typeof subject === "string" ? subject : JSON.stringify(subject);
      findLog(key).sends.push(readSend({ ...operation, f, key, value }));
    } else if (outcome !== "ok") consumers.forget(process);
    else if (subject !== null && !isRecord(subject)) throw invalidValue(operation, "a map from topics to records");
    else
      for (const [key, polled] of Object.entries(subject ?? {})) {
        const records = readRecords(operation, polled);
        const from = consumers.advance(process, key, records);
        findLog(key).polls.push({ operation: { ...operation, f: "poll", key }, from, records });
      }
  }
}

/** An acknowledged send has `[offset, value]`, with null for an offset that is not known. */
function readSend(operation: ClientOperation): Send {
  const { value: result, outcome } = operation;
  if (outcome !== "ok" || !isList(result)) return operation;
  const [offset, value] = result;
  if (value === undefined || (offset !== null && !isOffset(offset))) throw invalidValue(operation, "[offset, value]");
  return { ...operation, value, ...(offset !== null && { offset }) };
}

function readRecords(operation: ClientOperation, records: Datum): readonly LogRecord[] {
  if (records === null) return [];
  const isLogRecord = (record: Datum): boolean => isList(record) && record.length === 2 && isOffset(record[0]);
  if (!isList(records) || !records.every(isLogRecord))
    throw invalidValue(operation, "records such as [[2, 5], [3, 7]]");
  return records as readonly LogRecord[];
}

/** The positions of Jepsen's consumers, whose polls continue where the last one ended. */
class Consumers {
  readonly #positions = new Map<string, Map<string, number>>();
  /** The broker may move a consumer that has subscribed at any time. */
  readonly #managed = new Set<string>();

  reassign(process: string, { isManaged }: { readonly isManaged: boolean }): void {
    this.forget(process);
    if (isManaged) this.#managed.add(process);
    else this.#managed.delete(process);
  }

  forget(process: string): void {
    this.#positions.delete(process);
  }

  /** @returns the position before these records. */
  advance(process: string, key: string, records: readonly LogRecord[]): number | undefined {
    if (this.#managed.has(process)) return undefined;
    const positions = this.#positions.get(process) ?? new Map<string, number>();
    const from = positions.get(key);
    const last = records.at(-1);
    if (last !== undefined) this.#positions.set(process, positions.set(key, last[0] + 1));
    return from;
  }
}

function citeSend(send: Send): Citation {
  const { offset, ...operation } = send;
  return [operation, `${outcomeNote(send)}${offset === undefined ? "" : ` at offset ${offset}`}`];
}

/** A poll may have thousands of records, so it is cited with those around one offset. */
function citePoll({ operation, records }: Poll, offset: number, note: string): Citation {
  const after = records.findIndex((record) => record[0] >= offset);
  const index = after < 0 ? records.length : after;
  const start = Math.max(0, index - CONTEXT);
  const end = index + CONTEXT + 1;
  const value = [...(start > 0 ? ["…"] : []), ...records.slice(start, end), ...(end < records.length ? ["…"] : [])];
  return [{ ...operation, value }, note];
}

function nameTopic({ key }: ClientOperation): string {
  return key === undefined ? "" : ` of topic ${key}`;
}

/** Each offset has one value, and each value one offset and a send. @returns the known records, in the order of their offsets. */
function judgeOffsets({ sends, polls }: Log, findings: Findings): Sighting[] {
  const sendsByValue = Map.groupBy(sends, ({ value }) => identityOf(value));
  const byOffset = new Map<number, Sighting[]>();
  const byValue = new Map<Identity, Sighting[]>();
  const add = (sighting: Sighting): void => {
    const identity = identityOf(sighting.value);
    const ofValue = byValue.get(identity) ?? [];
    const ofOffset = byOffset.get(sighting.offset) ?? [];
    byValue.set(identity, ofValue);
    byOffset.set(sighting.offset, ofOffset);
    ofValue.push(sighting);
    ofOffset.push(sighting);
    if (ofOffset.length === 2) reportConflict(ofOffset[0] as Sighting, sighting, findings);
    if (ofValue.length === Math.max(1, sendsByValue.get(identity)?.length ?? 0) + 1)
      reportDuplicate(ofValue[0] as Sighting, sighting, findings);
  };
  for (const send of sends)
    if (send.offset !== undefined) add({ offset: send.offset, value: send.value, cite: () => citeSend(send) });
  const polled = new Set<Identity>();
  for (const poll of polls)
    for (const [offset, value] of poll.records) {
      const identity = identityOf(value);
      const cite = (): Citation => citePoll(poll, offset, `has ${show(value)} at offset ${offset}`);
      if (!polled.has(identity)) {
        const read = { ...poll.operation, value: [[offset, value]] };
        reportIfUnwritten(findings, { read, value, writes: sendsByValue.get(identity) ?? [] });
      }
      polled.add(identity);
      if (byValue.get(identity)?.some((one) => one.offset === offset) !== true) add({ offset, value, cite });
    }
  return [...byOffset.values()].map(([first]) => first as Sighting).sort((a, b) => a.offset - b.offset);
}

/** The later of two operations completes a contradiction. */
function citeBoth(first: Sighting, second: Sighting): { readonly culprit: Citation; readonly others: Citation[] } {
  const [earlier, later] = [first.cite(), second.cite()].sort(([a], [b]) => a.call - b.call) as [Citation, Citation];
  return { culprit: later, others: [earlier] };
}

function reportConflict(first: Sighting, second: Sighting, findings: Findings): void {
  findings.add("offset-conflict", () => {
    const cited = citeBoth(first, second);
    const values = showSome([first.value, second.value]);
    return {
      headline: `The offset ${first.offset}${nameTopic(cited.culprit[0])} has two records, ${values}`,
      expected: "one record at each offset",
      observed: `${values} at offset ${first.offset}`,
      ...cited,
    };
  });
}

function reportDuplicate(first: Sighting, second: Sighting, findings: Findings): void {
  findings.add("duplicate", () => {
    const cited = citeBoth(first, second);
    const offsets = showSome([first.offset, second.offset].sort((a, b) => a - b));
    return {
      headline: `The record ${show(first.value)} was sent once, but is at the offsets ${offsets}${nameTopic(cited.culprit[0])}`,
      expected: "each record at one offset",
      observed: `${show(first.value)} at the offsets ${offsets}`,
      ...cited,
    };
  });
}

/** Only the sends of one client to one node have an order, as in Jepsen. */
function judgeSendOrder(sends: readonly Send[], findings: Findings): void {
  const placed = sends.filter(({ offset }) => offset !== undefined);
  for (const own of Map.groupBy(placed, ({ process, node }) => JSON.stringify([process, node])).values())
    for (const [index, send] of own.entries()) {
      const previous = own[index - 1];
      if (previous === undefined || (previous.offset as number) <= (send.offset as number)) continue;
      findings.add("reordered", () => ({
        headline: `${clientOf(send)} sent ${show(send.value)} after ${show(previous.value)}, but it got the earlier offset ${String(send.offset)}${nameTopic(send)}`,
        expected: `an offset above ${String(previous.offset)}`,
        observed: `the offset ${String(send.offset)}`,
        culprit: citeSend(send),
        others: [citeSend(previous)],
      }));
    }
}

/** The first of the sorted records from this offset on. */
function findFrom(records: readonly Sighting[], offset: number): Sighting | undefined {
  let low = 0;
  let high = records.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((records[middle] as Sighting).offset < offset) low = middle + 1;
    else high = middle;
  }
  return records[low];
}

/** A poll returns growing offsets from the one that it asked for, and leaves out no record before its last. */
function judgePoll(poll: Poll, known: readonly Sighting[], findings: Findings): void {
  const { operation, from, records } = poll;
  const expectedAt = (index: number): number | undefined =>
    index === 0 ? from : (records[index - 1] as LogRecord)[0] + 1;
  const disorder = records.findIndex(([offset], index) => offset < (expectedAt(index) ?? offset));
  if (disorder >= 0) {
    const [offset] = records[disorder] as LogRecord;
    const least = expectedAt(disorder) as number;
    const context = disorder === 0 ? `to a poll from offset ${least}` : `after the offset ${least - 1}`;
    return findings.add("reordered", () => ({
      headline: `${returned(operation)} the offset ${offset}${nameTopic(operation)} ${context}`,
      expected: `an offset of at least ${least}`,
      observed: `the offset ${offset}`,
      culprit: [
        { ...operation, value: records.slice(Math.max(0, disorder - 1), disorder + 1) },
        `has offset ${offset} ${context}`,
      ],
    }));
  }
  for (const [index, [offset]] of records.entries()) {
    const least = expectedAt(index) ?? offset;
    const skipped = least < offset ? findFrom(known, least) : undefined;
    if (skipped === undefined || skipped.offset >= offset) continue;
    return findings.add("poll-skip", () => ({
      headline: `${returned(operation)} the offset ${offset}${nameTopic(operation)}, and skipped the record ${show(skipped.value)} at offset ${skipped.offset}`,
      expected: `the offset ${skipped.offset} first`,
      observed: `the offset ${offset}`,
      culprit: citePoll(
        poll,
        skipped.offset,
        `lacks ${show(skipped.value)}, although it began at offset ${from ?? (records[0] as LogRecord)[0]}`,
      ),
      others: [skipped.cite()],
    }));
  }
}

/** A consumer that resumes at the committed offset must not pass over a record that no client has committed. */
function judgeProgress(operations: readonly ClientOperation[], known: readonly Sighting[], findings: Findings): void {
  const offsetOf = (operation: ClientOperation): number => {
    if (!isOffset(operation.value)) throw invalidValue(operation, "an offset");
    return operation.value;
  };
  const timeOf = ({ f, call, return: end }: ClientOperation): number => (f === "commit" ? call : (end ?? call));
  let highest = -Infinity;
  for (const operation of operations.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    const { f, outcome, value } = operation;
    if (f === "commit" && outcome !== "fail") highest = Math.max(highest, offsetOf(operation));
    if (f === "commit" || outcome !== "ok" || value === null) continue;
    const offset = offsetOf(operation);
    const skipped = findFrom(known, highest + 1);
    if (skipped === undefined || skipped.offset >= offset) continue;
    findings.add("poll-skip", () => ({
      headline: `${returned(operation)} the committed offset ${offset}${nameTopic(operation)}, although no client had committed the record at offset ${skipped.offset}`,
      expected: `a committed offset of at most ${skipped.offset}`,
      observed: `the offset ${offset}`,
      culprit: [operation, `passes over offset ${skipped.offset}`],
      others: [skipped.cite()],
    }));
  }
}

/** An acknowledged record, and a poll that should have returned it. */
interface Loss {
  readonly send: Send;
  readonly poll: Poll;
}

/**
 * With final polls, a record is lost if none of them has it, although one has reached the end of the log or a later offset. In a
 * history that marks none as final, it is lost if no poll has it, and one has a later offset.
 */
function findLosses({ sends, polls }: Log, findings: Findings): Loss[] {
  const finals = polls.filter(({ operation }) => operation.isFinal === true);
  const witnesses = finals.length > 0 ? finals : polls;
  const present = new Set(witnesses.flatMap(({ records }) => records.map(([, value]) => identityOf(value))));
  const end = finals.findLast(({ records }) => records.length === 0);
  const lastOffsetOf = (poll: Poll | undefined): number => poll?.records.at(-1)?.[0] ?? -Infinity;
  const furthest = witnesses.reduce<Poll | undefined>((a, b) => (lastOffsetOf(b) > lastOffsetOf(a) ? b : a), undefined);
  const losses: Loss[] = [];
  for (const send of sends) {
    if (send.outcome !== "ok") continue;
    const isPassed = (send.offset ?? Infinity) <= lastOffsetOf(furthest);
    const poll = isPassed ? furthest : end !== undefined && precedes(send, end.operation) ? end : undefined;
    const isPresent = present.has(identityOf(send.value));
    if (isPresent || poll !== undefined) findings.judged++;
    if (isPresent) continue;
    if (poll !== undefined) losses.push({ send, poll });
    else findings.doubt(`no poll reached the record ${show(send.value)}${nameTopic(send)}, which was acknowledged`);
  }
  // The poll that passed the first loss shows it better than the one that went furthest.
  const [first] = losses;
  const offset = first?.send.offset ?? Infinity;
  const passing = witnesses.find((poll) => (poll.from ?? 0) <= offset && offset <= lastOffsetOf(poll));
  return first === undefined || passing === undefined ? losses : losses.with(0, { ...first, poll: passing });
}

/** Finds records without an acknowledgement that a poll had, and that the final polls lack up to the end of the log. */
function judgePolledRecords({ sends, polls }: Log, findings: Findings): void {
  const finals = polls.filter(({ operation }) => operation.isFinal === true);
  const end = finals.findLast(({ records }) => records.length === 0);
  const unknown = new Map(sends.filter(({ outcome }) => outcome === "info").map((one) => [identityOf(one.value), one]));
  for (const { records } of finals) for (const [, value] of records) unknown.delete(identityOf(value));
  if (end === undefined || unknown.size === 0) return;
  for (const poll of polls)
    for (const [offset, value] of poll.records) {
      const send = unknown.get(identityOf(value));
      if (send === undefined) continue;
      unknown.delete(identityOf(value));
      findings.add("lost-write", () => ({
        headline: `The record ${show(value)}${nameTopic(send)} is missing in the end, although an earlier poll had it`,
        expected: "every record that was polled in the log",
        observed: `no ${show(value)}`,
        culprit: citePoll(end, offset, `lacks ${show(value)}`),
        others: [citeSend(send), citePoll(poll, offset, `has ${show(value)} at offset ${offset}`)],
      }));
    }
}

function reportLosses(losses: readonly Loss[], findings: Findings): void {
  const lost = losses.map(({ send }) => send);
  for (const { send, poll } of losses.toSorted((a, b) => a.send.call - b.send.call))
    findings.add("lost-write", () => ({
      headline:
        lost.length > 1
          ? describeLostWrites(
              lost.length,
              lost.map(({ node }) => node),
            ) + (send.key === undefined ? "" : ` in topic ${send.key}`)
          : `The record ${show(send.value)}${nameTopic(send)} was acknowledged${atNode(send)}, and is lost`,
      expected: "every acknowledged record in the log",
      observed: `no ${showSome(lost.map(({ value }) => value))}`,
      culprit: citePoll(poll, send.offset ?? Infinity, `lacks ${show(send.value)}`),
      others: [citeSend(send)],
      lost,
    }));
}
