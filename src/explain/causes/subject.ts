// What a failure is about: its wrong answers, and the write that they miss. It is known before the run that records the steps.
import { findMainVerdict } from "../../results/account/main-failure.ts";
import type { RunResult } from "../../results/result.ts";
import type { Violation } from "../../results/verdict.ts";
import type { Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import type { Inquiry } from "../../trace/steps.ts";
import type { Trace } from "../../trace/trace.ts";
import type { VariableLog } from "../../trace/variables.ts";

/** Records before an answer in which its request is sought. */
const RECORDS_MAX = 20_000;
const READS = ["read", "poll", "dequeue", "drain"];

/** The work of the members that led to one answer, one change of a state, or one assertion. */
export interface Operation {
  readonly answer: TraceRecord;
  /** The arrival of its request, or else the timer or the message with which it began. */
  readonly since: RecordId;
  /** The records from there to the answer, each the cause of the next. */
  readonly chain: ReadonlySet<RecordId>;
}

export interface Subject extends Inquiry {
  readonly trace: Trace;
  readonly members: ReadonlySet<string>;
  /** By member. */
  readonly programs: ReadonlyMap<string, string>;
  readonly checker: string;
  readonly violation: Violation;
  readonly faultStarts: readonly Micros[];
  /** The one at which the rule fails comes first. */
  readonly wrong: readonly Operation[];
  /** The write whose effect is missing or repeated. */
  readonly write: Operation | undefined;
}

/** After the run that records the steps. */
export interface ReadSubject extends Subject {
  readonly variables: VariableLog;
}

interface Breach extends Partial<Pick<Inquiry, "key" | "lost" | "shown">> {
  readonly wrong: readonly RecordId[];
  readonly acknowledged?: RecordId | undefined;
}

/** @returns `undefined` if no rule has failed. */
export function findSubject({
  result,
  trace,
}: {
  readonly result: RunResult;
  readonly trace: Trace;
}): Subject | undefined {
  const { checker = "", violation: main } = findMainVerdict(result) ?? {};
  // An assertion that nobody catches is also a crash, and knows its line.
  const assertion = result.verdicts.find(({ violation: own }) => own?.time === main?.time && own?.facts?.["place"]);
  const violation = assertion?.violation ?? main;
  if (violation === undefined || violation.comparison !== undefined) return undefined;
  const members = new Set(result.nodes.flatMap(({ id, role }) => (role === "node" ? id : [])));
  const { key, lost, shown, acknowledged, wrong: records } = readBreach(violation, trace);
  const find = (record: RecordId | undefined): Operation[] => findOperation(record ?? -1, { trace, members });
  const wrong = [...new Set(records)].flatMap(find);
  const [write] = find(acknowledged);
  const operations = [...wrong, ...(write ? [write] : [])];
  const starts = result.faults.flatMap(({ touched, startedAt, isNeeded }) =>
    touched > 0 && isNeeded !== false ? startedAt : [],
  );
  return {
    trace,
    members,
    programs: new Map(result.nodes.flatMap(({ id, program }) => (members.has(id) ? [[id, program]] : []))),
    checker,
    violation,
    wrong,
    write,
    key,
    lost,
    shown,
    field: findField(write && trace.record(write.since), lost ?? shown),
    since: write?.since ?? trace.count,
    windows: operations.map(({ since, answer }) => [since, answer.id]),
    faultStarts: starts.sort((a, b) => a - b),
    faultAt: Math.min(...starts),
    until: Math.max(violation.time, ...operations.map(({ answer }) => answer.time)),
  };
}

function readBreach({ anomaly, facts = {}, steps = [], related = [], record }: Violation, trace: Trace): Breach {
  const toMark = (value: unknown): string | undefined =>
    (typeof value === "string" || typeof value === "number") && value !== "" ? String(value) : undefined;
  if (anomaly !== undefined) {
    const { operations, culprit, key } = anomaly;
    const reads = operations.filter(({ f }) => READS.includes(f));
    const read = reads.find((one) => one === operations[culprit]) ?? reads.at(-1);
    const writes = operations.filter((one) => !reads.includes(one) && one.return !== undefined);
    const lacking = writes.filter(({ value }) => value !== read?.value);
    const write = read && (lacking.findLast(({ outcome }) => outcome === "ok") ?? writes.at(-1));
    const mark = toMark(Array.isArray(write?.value) ? write.value.at(-1) : write?.value);
    const values =
      anomaly.kind === "took-effect-twice" || anomaly.kind === "duplicate"
        ? { shown: mark }
        : anomaly.tally === undefined && write?.value !== read?.value && { lost: mark, shown: toMark(read?.value) };
    return { key: toMark(key ?? read?.key), ...values, wrong: [read?.return ?? record], acknowledged: write?.return };
  }
  if (typeof facts["acknowledged"] === "number")
    return {
      key: toMark(facts["key"]),
      lost: toMark(facts["lost"]),
      shown: toMark(facts["surplus"]),
      wrong: [Number(facts["lacking"])],
      acknowledged: facts["acknowledged"],
    };
  const others = steps.map((step) => (step.record < 0 ? findLastRecord(trace, step) : step.record));
  return { wrong: facts.isStall === true ? [] : [record, ...others, ...related.slice(0, 2)] };
}

function findField(request: TraceRecord | undefined, value = ""): string {
  const data = request?.kind === "delivered" ? request.message["data"] : undefined;
  const pattern = new RegExp(`"(\\w+)":${RegExp.escape(value)}(?![\\w.])`, "g");
  // A number that another field has too may be an id or a count.
  const [match, other] = typeof data === "string" ? data.matchAll(pattern) : [];
  return (other === undefined ? match?.[1] : undefined) ?? "value";
}

export function findLastRecord(
  trace: Trace,
  { node, time }: { readonly node: string; readonly time: Micros },
): RecordId {
  let id = trace.count - 1;
  while (id >= 0 && (trace.time(id) > time || trace.record(id).node !== node)) id--;
  return id;
}

export function findOperation(id: RecordId, { trace, members }: Pick<Subject, "trace" | "members">): Operation[] {
  const read = (record: RecordId): TraceRecord | undefined =>
    record >= 0 && record < trace.count ? trace.record(record) : undefined;
  let answer = read(id);
  while (answer !== undefined && !members.has(answer.node)) answer = read(answer.cause);
  if (answer === undefined) return [];
  const request = findRequest(answer, trace);
  const chain = new Set([answer.id, request ?? answer.id]);
  for (let own = read(answer.cause); own !== undefined && members.has(own.node); own = read(own.cause)) {
    if (own.id < (request ?? answer.id - RECORDS_MAX)) break;
    chain.add(own.id);
    const isStart = own.kind === "timer" || own.kind === "delivered";
    if (request === undefined && isStart && own.node === answer.node) break;
  }
  return [{ answer, since: Math.min(...chain), chain }];
}

/** The last data that came on the connection of an answer. */
function findRequest(answer: TraceRecord, trace: Trace): RecordId | undefined {
  if (answer.kind !== "sent") return undefined;
  for (let id = answer.id - 1; id >= Math.max(0, answer.id - RECORDS_MAX); id--) {
    const own = trace.record(id);
    if (own.kind !== "delivered" || own.node !== answer.node || own.from !== answer.to) continue;
    const isTcp = own.message["sport"] !== undefined;
    if (!isTcp || (own.message["data"] && own.message["sport"] === answer.message["dport"])) return id;
  }
  return undefined;
}
