// The decision behind an answer or an assertion: the variables that its conditions read, and when those were set.
import { formatSeconds } from "../../text/units.ts";
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import { Holds, type Step } from "../../trace/steps.ts";
import type { VariableChange } from "../../trace/variables.ts";
import type { StepReader } from "./step-reader.ts";
import type { Operation, ReadSubject } from "./subject.ts";
import { isOfLeadership } from "./takeovers.ts";

/** Earlier gaps that make a rhythm. */
const GAPS_MIN = 3;
/** Something is overdue after this multiple of its longest gap. */
const OVERDUE = 2;
const VARIABLES_MAX = 2;

/**
 * A condition of an answer that read an old value, and the line that had set it. A value is old if its regular updates ended with a
 * fault, or if another node has since changed its own idea of who leads.
 */
export function findOutdated(
  reader: StepReader,
  operation: Operation,
  { faultStarts, write, variables }: ReadSubject,
): CodeFact[] {
  const deciders = reader.listDeciders(operation);
  const steps = reader.listOperation(operation).filter(({ life }) => deciders.includes(life.node));
  const tests = steps.filter(({ kind }) => kind === "test");
  // The condition around a read, or else the next one of its function.
  const findTest = ({ index, call, cause }: Step): Step | undefined =>
    tests.find((test) => test.cause === cause && (test.from ?? 0) <= index && index < test.index) ??
    tests.find((test) => test.index > index && test.call === call);
  const old = steps.filter(
    (read) =>
      read.set?.path !== undefined &&
      read.set.record < operation.since &&
      ((read.holds | read.set.holds) & (Holds.lost | Holds.shown | Holds.key)) === 0 &&
      findTest(read) !== undefined,
  );
  const isOvertaken = ({ set, life, time, value }: Step): boolean => {
    const path = (set && reader.log.showPath(set)) ?? "";
    const since = set?.time ?? Infinity;
    // It was set before a fault began, or before the write that the answer misses.
    if (since > Math.max(...faultStarts, write?.answer.time ?? 0)) return false;
    const isLater = (change: VariableChange): boolean =>
      change.node !== life.node && change.time > since && change.time < time;
    // A node that only steps down, or catches up with a term, has overtaken nobody.
    const isAhead = ({ value: other }: VariableChange): boolean =>
      typeof other === "number" ? other !== Number(value) : !/^(false|follower|backup)$/i.test(String(other));
    return isOfLeadership(path) && variables.paths[path]?.filter(isLater).some(isAhead) === true;
  };
  const read =
    old.findLast(isOvertaken) ??
    old.findLast(
      (one) =>
        one.index >= (findTest(one)?.from ?? 0) &&
        one.value !== undefined &&
        isOverdue(one) &&
        endsWithFault(one, faultStarts),
    );
  if (read?.set === undefined) return [];
  const test = findTest(read) as Step;
  const caller = reader.findCaller(test);
  const call = caller && caller.place.file !== test.place.file && reader.tell(caller, `calls ${caller.place.name}()`);
  const words = `finds that ${reader.describeTest(test)}{}. It has not changed ${read.place.text} since ${formatSeconds(read.set.time)}`;
  return [
    { ...reader.tell(read.set, `sets ${read.set.place.name}`), isAside: true },
    reader.tell(test, words, `relies on ${read.place.text}`),
    ...(call ? [{ ...call, isAside: true } as const] : []),
  ];
}

/**
 * The condition that found enough answers for an acknowledgement, and the function that gave its limit.
 *
 * @param holders  The number of nodes that had the write. A larger count is of something else.
 */
export function findCount(reader: StepReader, operation: Operation, holders: number): CodeFact[] {
  const isCount = ({ place, value }: Step): boolean => /\.(length|size)$/.test(place.text) && Number(value) <= holders;
  const count = reader
    .listOperation(operation)
    .filter(
      ({ kind, life, cause }) => kind === "test" && life.node === operation.answer.node && cause !== operation.since,
    )
    .findLast(
      (test) => /\.(length|size) (<|>=) [A-Za-z]/.test(test.place.text) && reader.listInside(test).some(isCount),
    );
  if (count === undefined) return [];
  const inner = reader
    .listInside(count)
    .find(({ place }) => place.owner !== "" && count.place.text.includes(`${place.owner}(`));
  return [
    { ...reader.tell(count, `finds that ${reader.describeTest(count)}{}`, "counts the answers"), isDecision: true },
    ...(inner ? [{ ...reader.tell(inner, "computes the limit"), isAside: true } as const] : []),
  ];
}

/**
 * When and where the variables of a broken assertion were last set, the latest first.
 *
 * @param place  Its file and line: `raft.js:12`.
 */
export function listLastWrites(reader: StepReader, operation: Operation, place: string): CodeFact[] {
  const { answer } = operation;
  const steps = reader
    .listOperation(operation)
    .filter(({ life, record }) => life.node === answer.node && record < answer.id);
  const [, file, line] = /^(.*):(\d+)$/.exec(place) ?? [];
  const last = steps.findLast((step) => step.place.file === file && step.place.line === Number(line));
  if (last === undefined) return [];
  // Its arguments may go on below, and a local constant has its value from an earlier read of the same call.
  const reads = steps.filter(({ set, call }) => set?.path !== undefined && call === last.call);
  const own = reads.filter((read) => read.place.line >= Number(line));
  const writes = new Set((own.length > 0 ? own : reads).map(({ set }) => set as Step));
  return [...writes]
    .filter(({ value }) => value !== undefined)
    .sort((a, b) => b.index - a.index)
    .slice(0, VARIABLES_MAX)
    .map((write) => tellWrite(reader, write));
}

/** The last change of a variable before a state has changed. */
export function findLastChange(reader: StepReader, operation: Operation): CodeFact[] {
  const change = reader.listOperation(operation).findLast(({ kind, path }) => kind === "write" && path !== undefined);
  return change === undefined ? [] : [tellWrite(reader, change)];
}

function tellWrite(reader: StepReader, write: Step): CodeFact {
  const { guard, place } = write;
  const value = reader.log.show(write);
  const action = value === undefined ? `changes ${place.name}` : `sets ${place.name} to ${value}`;
  const isGuarded = guard !== undefined && guard.place.line <= place.line && place.line <= guard.place.lastLine;
  const reason = isGuarded ? `, after ${guard.place.text} was ${String(guard.value)}` : "";
  return { ...reader.tell(write, `${action}{}${reason}`), isDecision: true };
}

function isOverdue({ rhythm, set, time }: Step): boolean {
  return rhythm !== undefined && rhythm.count >= GAPS_MIN && time - (set?.time ?? time) > OVERDUE * rhythm.longestGap;
}

/** A variable also rests once the load has ended, which says nothing. */
function endsWithFault({ rhythm, set, time }: Step, starts: readonly Micros[]): boolean {
  return starts.some((start) => Math.abs(start - (set?.time ?? time)) <= OVERDUE * (rhythm?.longestGap ?? 0));
}
