// A node that only passes an operation on is not the one that serves it. From outside, that looks like replication to one backup.
import type { RecordId } from "../../trace/record.ts";
import { Holds, type Step } from "../../trace/steps.ts";
import type { StepReader } from "./step-reader.ts";
import { findOperation, type Operation, type Subject } from "./subject.ts";

/** @returns the part of the operation on the one node that the asked node has called, if the asked node has not touched the entry. */
export function findRelayed(reader: StepReader, operation: Operation, subject: Subject): Operation | undefined {
  const { answer, since, chain } = operation;
  const { trace, members } = subject;
  const steps = reader.listOperation(operation).filter(({ holds }) => holds & (Holds.key | Holds.lost));
  // A cache stores what it has fetched, and has not served it for that.
  const hasEntry = ({ kind, path, set, holds }: Step): boolean =>
    kind === "write" ? path !== undefined && (holds & Holds.lost) !== 0 : set?.path !== undefined;
  if (steps.some((step) => step.life.node === answer.node && hasEntry(step))) return undefined;
  const effects = new Set<RecordId>([since]);
  const called = new Set<string>();
  for (let id = since + 1; id < answer.id; id++) {
    const record = trace.record(id);
    if (!effects.has(record.cause)) continue;
    effects.add(id);
    if (record.kind === "sent" && record.node === answer.node && members.has(record.to)) called.add(record.to);
  }
  const [server] = called;
  if (called.size !== 1 || !steps.some(({ life }) => life.node === server)) return undefined;
  const last = Math.max(...chain.values().filter((id) => trace.record(id).node === server));
  return findOperation(last, subject)[0];
}
