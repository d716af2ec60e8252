// The decision behind an answer or an assertion: the conditions on its way, against those of the time before the first fault.
import { formatSeconds } from "../../text/units.ts";
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import { Holds, type Step } from "../../trace/steps.ts";
import { formatLength } from "../diagnosis.ts";
import type { StepReader } from "./step-reader.ts";
import type { Operation } from "./subject.ts";

/** Earlier gaps that make a rhythm. */
export const GAPS_MIN = 3;
/** Something is overdue after this multiple of its longest gap. */
export const OVERDUE = 2;
const VARIABLES_MAX = 3;

export interface Decision {
  /** A condition called a function whose result was new. */
  readonly results: CodeFact[];
  /** A condition read a variable that was out of date. */
  readonly outdated: CodeFact[];
  /** The code took a turn that it never took before the first fault. */
  readonly turns: CodeFact[];
}

/** @param options.action  What the node does in this operation: `acknowledges the write`. */
export function findDecision(
  reader: StepReader,
  operation: Operation,
  { action, faultStarts }: { readonly action: string; readonly faultStarts: readonly Micros[] },
): Decision {
  const steps = reader.listOperation(operation);
  const tests = steps.filter(({ kind }) => kind === "test");
  const say = (step: Step): string => (step.life.node === operation.answer.node ? `${action}:` : "decides:");
  const tellTest = (test: Step, more = ""): CodeFact =>
    reader.tell(test, `${say(test)} ${reader.describeTest(test)}{}${more}`);
  // The condition around a read, or else the next one of its function.
  const findTest = ({ index, call, cause }: Step): Step | undefined =>
    tests.find((test) => test.cause === cause && (test.from ?? 0) <= index && index < test.index) ??
    tests.find((test) => test.index > index && test.call === call);
  const old = steps.filter(
    (read) =>
      read.set?.path !== undefined &&
      read.set.record < operation.since &&
      (read.set.holds & (Holds.lost | Holds.shown | Holds.key)) === 0 &&
      findTest(read) !== undefined,
  );
  const read =
    old.findLast((one) => isOverdue(one) && endsWithFault(one, faultStarts)) ??
    old.findLast(({ rival, value }) => rival !== undefined && value !== undefined);
  const outdated = read ? [tellOldWrite(reader, read), tellTest(findTest(read) as Step)] : [];
  const results = steps
    .filter(
      (step) => step.kind === "return" && step.isNew === true && step.place.name !== "" && findTest(step) !== undefined,
    )
    .slice(-1)
    .map((result) => {
      const value = reader.log.show(result) ?? "nothing";
      const words = `${say(result)} ${result.place.owner}() gives ${value}, which it never did before the fault`;
      return reader.tell(result, words);
    });
  const turns = steps
    .filter(
      ({ kind, isNew, call, value }) =>
        isNew === true && ((kind === "catch" && value !== undefined) || (kind === "test" && !call.entry?.isNew)),
    )
    .reverse()
    .map((turn) =>
      turn.kind === "test"
        ? tellTest(turn, ", as it never was before the fault")
        : reader.tell(turn, `catches ${reader.log.show(turn) ?? "an error"}{}, and goes on`),
    );
  return { results, outdated, turns };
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
  return reader.tell(write, `${action}{}${isGuarded ? `, after ${guard.place.text} was ${String(guard.value)}` : ""}`);
}

function isOverdue({ rhythm, set, time }: Step): boolean {
  return rhythm !== undefined && rhythm.count >= GAPS_MIN && time - (set?.time ?? time) > OVERDUE * rhythm.longestGap;
}

/** A variable also rests once the load has ended, which says nothing. */
function endsWithFault({ rhythm, set, time }: Step, starts: readonly Micros[]): boolean {
  return starts.some((start) => Math.abs(start - (set?.time ?? time)) <= OVERDUE * (rhythm?.longestGap ?? 0));
}

function tellOldWrite(reader: StepReader, read: Step): CodeFact {
  const { set = read, rhythm, rival = read } = read;
  const words = isOverdue(read)
    ? `${set.value === undefined ? "changes" : "sets"} ${set.place.name}{} for the last time before it reads it. Until the fault it did so at least every ${formatLength(rhythm?.longestGap ?? 0)}`
    : `sets ${set.place.name} to ${reader.log.show(set) ?? "an object"}{}. ${rival.life.node} sets its own to ${reader.log.show(rival) ?? "an object"} at ${formatSeconds(rival.time)}`;
  return reader.tell(set, words);
}
