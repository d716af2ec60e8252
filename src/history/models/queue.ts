import { Findings, type HistoryVerdict } from "../anomaly.ts";
import {
  identityOf,
  invalidValue,
  isList,
  precedes,
  requireFunctions,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
  type Datum,
  type Identity,
} from "../client-operation.ts";
import { atNode, returned, show, showSome } from "../phrases.ts";
import { reportIfUnwritten } from "./unwritten.ts";
import { defineModel } from "./model.ts";
import { withWitnesses } from "../witness.ts";

export const queueModel = defineModel({
  name: "queue",
  promise: "delivers every acknowledged message",
  functions: ["enqueue", "dequeue", "drain"],
  roles: { enqueue: "write", dequeue: "take", drain: "take" },
  check: (history) => checkQueue(history),
});

export interface QueueOptions {
  /** A message may be delivered more than once. Default true, as in Jepsen's `total-queue`. */
  readonly allowsDuplicates?: boolean;
}

const ADVICE =
  "for a verdict, let isDefinite accept the errors after which the queue is unchanged, so that those count as failed";

/** Operations by the message that they enqueued or received. */
type ByMessage = ReadonlyMap<Identity, ClientHistory>;

/**
 * Checks a history of `enqueue`, `dequeue` and `drain`: every acknowledged message comes out, in any order, and no
 * other does.
 *
 * The queue counts as empty after a `drain`, or after a final `dequeue` that returned `null`.
 */
export function checkQueue(history: ClientHistory, options: QueueOptions = {}): HistoryVerdict {
  return withWitnesses(history, (part) => judgeQueues(part, options));
}

function judgeQueues(history: ClientHistory, options: QueueOptions): HistoryVerdict {
  requireFunctions(history, "queue", ["enqueue", "dequeue", "drain"]);
  const findings = new Findings(["lost-write", "unexpected-value", "failed-write-visible", "duplicate"]);
  for (const operations of splitByKey(history)) {
    const enqueues = Map.groupBy(
      operations.filter(({ f }) => f === "enqueue"),
      ({ value }) => identityOf(value),
    );
    const deliveries = new Map<Identity, ClientOperation[]>();
    for (const read of operations)
      for (const value of messagesOf(read)) {
        const message = identityOf(value);
        const writes = enqueues.get(message) ?? [];
        const reads = deliveries.get(message) ?? [];
        deliveries.set(message, reads);
        reads.push(read);
        if (reportIfUnwritten(findings, { read, value, writes }) || options.allowsDuplicates !== false) continue;
        if (reads.length > writes.filter(({ outcome }) => outcome !== "fail").length)
          findings.add("duplicate", () => ({
            headline: `${returned(read)} the message ${show(value)}, which had been delivered before`,
            expected: "each message once",
            observed: `${show(value)} again`,
            culprit: [read, `receives ${show(value)} again`],
            others: [[reads[0] as ClientOperation, `receives ${show(value)}`]],
          }));
      }
    judgeLosses({ operations, enqueues, deliveries }, findings);
  }
  return findings.conclude("no enqueue was acknowledged");
}

function messagesOf(operation: ClientOperation): readonly Datum[] {
  const { f, outcome, value } = operation;
  if (f === "enqueue" || outcome !== "ok" || value === null) return [];
  if (f === "dequeue") return [value];
  if (!isList(value)) throw invalidValue(operation, "a list of messages");
  return value;
}

function judgeLosses(
  queue: { operations: ClientHistory; enqueues: ByMessage; deliveries: ByMessage },
  findings: Findings,
): void {
  const { operations, enqueues, deliveries } = queue;
  const missing: ClientOperation[] = [];
  for (const [message, attempts] of enqueues) {
    const acknowledged = attempts.filter(({ outcome }) => outcome === "ok");
    findings.judged += acknowledged.length;
    for (const enqueue of acknowledged.slice(deliveries.get(message)?.length ?? 0)) missing.push(enqueue);
  }
  if (missing.length === 0) return;
  const emptied = operations.findLast(
    ({ f, outcome, value, isFinal }) =>
      outcome === "ok" && (f === "drain" || (f === "dequeue" && value === null && isFinal === true)),
  );
  const lost = emptied === undefined ? [] : missing.filter((enqueue) => precedes(enqueue, emptied));
  if (lost.length < missing.length) findings.doubt("the queue was not drained after the last acknowledged enqueue");
  const unanswered = operations.filter(({ f, outcome }) => f !== "enqueue" && outcome === "info");
  if (emptied === undefined || lost.length === 0) return;
  if (unanswered.some(({ f }) => f === "drain")) {
    findings.doubt(`a drain with an unknown outcome may have taken the missing messages; ${ADVICE}`);
    return;
  }
  // Each dequeue whose answer never arrived may have taken one message.
  if (lost.length <= unanswered.length) {
    const messages = lost.length === 1 ? "1 acknowledged message was" : `${lost.length} acknowledged messages were`;
    const dequeues = unanswered.length === 1 ? "1 dequeue" : `${unanswered.length} dequeues`;
    findings.doubt(
      `${messages} never delivered, and ${dequeues} with an unknown outcome may have taken ${lost.length === 1 ? "it" : "them"}; ${ADVICE}`,
    );
    return;
  }
  const excused = unanswered.length === 0 ? "" : `, and dequeues without an answer explain only ${unanswered.length}`;
  const others = lost.length > 1 ? `; ${lost.length} messages are missing${excused}` : "";
  for (const enqueue of lost)
    findings.add("lost-write", () => ({
      headline: `The message ${show(enqueue.value)} was acknowledged${atNode(enqueue)} and never delivered${others}`,
      expected: "every acknowledged message before the queue is empty",
      observed: `no ${showSome(lost.map(({ value }) => value))}`,
      culprit: [emptied, "finds the queue empty"],
      others: [[enqueue, "acknowledged"]],
      // Otherwise some of them may have been delivered.
      ...(unanswered.length === 0 && { lost }),
    }));
}
