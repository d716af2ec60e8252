// Why did a node answer without the write? A variable let it serve, and something had set that variable: a message, or its own timer.
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import { HANDLING_US } from "../cluster/decisions.ts";
import { hasToken, readText } from "../cluster/value-search.ts";
import type { StepReader } from "./step-reader.ts";
import type { Operation, ReadSubject, Subject } from "./subject.ts";
import { isLease, isNews } from "./takeovers.ts";

/** Of the variables that an operation has tested: the flag that was last raised since the first fault, or a lease renewed since the write. */
export function findPermission(reader: StepReader, operation: Operation, subject: ReadSubject): CodeFact[] {
  const { variables, faultAt, write, trace } = subject;
  const { node } = operation.answer;
  const reads = reader
    .listOperation(operation)
    .flatMap((step) => (step.kind === "test" && step.life.node === node ? reader.listInside(step) : []));
  const facts = reads.flatMap(({ set, value }) => {
    const path = (set && reader.log.showPath(set)) ?? "";
    const all = variables.paths[path]?.filter((change) => change.node === node) ?? [];
    const earlier = all.filter((change) => change.record < operation.since && isNews(change, all));
    const change =
      value === true
        ? earlier.findLast(({ time }) => time >= faultAt)
        : earlier.find(({ record }) => isLease(path) && record > (write?.answer.id ?? Infinity));
    if (set === undefined || change === undefined) return [];
    const { time, record } = change;
    const text = value === true ? `sets ${path} to true` : `renews ${path}`;
    const fact: CodeFact = { time, record, node, text, path, isDecision: true };
    // A later write, as at a restart, has only restored the value.
    const steps = set.time <= time ? [set, ...reader.listCallers(set)] : [];
    const start = steps.find(({ cause }) => cause < 0 || !isShortWait(trace.record(cause), trace));
    if (start === undefined || start.cause < 0 || trace.record(start.cause).kind !== "timer") return fact;
    // Nobody has told it to, so the decision is that of the line which the timer has run.
    const first = steps.findLast(({ cause }) => cause === start.cause) ?? start;
    return { ...reader.tell(first, `${text}, on a timer{}`, text), path };
  });
  return facts.slice(0, 1);
}

function isShortWait({ kind, time, cause }: TraceRecord, trace: Subject["trace"]): boolean {
  return kind !== "delivered" && (kind !== "timer" || cause < 0 || time - trace.time(cause) <= HANDLING_US);
}

/** The last exchange with the node of the write among the causes of a record, if it has failed, or has come without the write. */
export function findMissedHandover(record: RecordId, subject: Subject): CodeFact[] {
  const { trace, write, lost, faultAt, members } = subject;
  if (write === undefined || lost === undefined) return [];
  const holder = write.answer.node;
  for (let id = record; id >= 0 && trace.time(id) >= faultAt; id = trace.record(id).cause) {
    const own = trace.record(id);
    if (!members.has(own.node)) break;
    const at = { time: own.time, record: id, node: own.node };
    if (own.kind === "timer" && isTimeout(own, holder, subject))
      return [{ ...at, text: `stops waiting for ${holder}, which its call has not reached` }];
    if (own.kind !== "delivered" || own.from !== holder) continue;
    if (own.type === "tcp.reset") return [{ ...at, text: `goes on, although ${holder} has refused or reset its call` }];
    const isWithout = own.sent > write.answer.id && readText(own) !== "" && !hasToken(own, lost);
    return isWithout ? [{ ...at, text: `finds no ${lost} in it`, isDecision: true }] : [];
  }
  return [];
}

/** True if the event that set a timer has also sent a node a message, which was dropped. */
function isTimeout(timer: TraceRecord, to: string, { trace }: Subject): boolean {
  const setAt: Micros = timer.cause < 0 ? Infinity : trace.time(timer.cause);
  for (let id = timer.id - 1; id > timer.cause && timer.cause >= 0; id--) {
    const own = trace.record(id);
    if (own.kind !== "dropped" || own.node !== to || own.from !== timer.node) continue;
    if (own.sent > timer.cause && trace.time(own.sent) - setAt <= HANDLING_US) return true;
  }
  return false;
}
