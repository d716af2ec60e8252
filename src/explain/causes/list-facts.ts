// Start here. What did the project's code do on the way to a failure? Each answer is a fact that the steps of a repeated run prove.
//
// Suppose that r3 acknowledges a write of 7000012, and that r1 later lacks it.
//
// 1. `subject.ts` reads that value, its key and both answers from the violation. The repeated run keeps the steps that bear on them.
// 2. `relays.ts` skips a node that only passed an operation on. `trail.ts` looks for the value on r1, and finds the line that replaced it.
// 3. `takeovers.ts` finds the change of leader behind each answer, and `decision.ts` a condition that read an old value.
//    If none of that explains the answer, `handovers.ts` finds what let r1 serve, and the message that should have brought the write.
//
// Nothing is rated. If no question has an answer, there is no fact.
import { formatSeconds } from "../../text/units.ts";
import type { CodeFact, Relay } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import type { Step, StepLog } from "../../trace/steps.ts";
import type { VariableLog } from "../../trace/variables.ts";
import { findCount, findLastChange, findOutdated, listLastWrites } from "./decision.ts";
import { findMissedHandover, findPermission } from "./handovers.ts";
import { findRelayed } from "./relays.ts";
import { StepReader } from "./step-reader.ts";
import type { Operation, ReadSubject, Subject } from "./subject.ts";
import { listTakeovers } from "./takeovers.ts";
import { Trail } from "./trail.ts";

export { findSubject } from "./subject.ts";

const TAKEOVERS_MAX = 2;
const NO_VARIABLES: VariableLog = { paths: {}, lines: [], ends: {}, omitted: 0 };

/** The most telling fact comes first. */
export function readSteps(
  subject: Subject,
  log: StepLog,
  variables: VariableLog = NO_VARIABLES,
): { readonly facts: CodeFact[]; readonly relays: Relay[] } {
  const relays: Relay[] = [];
  if (log.fullAt !== undefined) {
    const text = `has made more steps than the log holds. It ends at ${formatSeconds(log.fullAt)}, and shows no cause`;
    const { time, record, life } = log.steps.at(-1) as Step;
    return { facts: [{ time, record, node: life.node, text, isAside: true }], relays };
  }
  const reader = new StepReader(log);
  const follow = (asked: Operation): Operation => {
    const served = findRelayed(reader, asked, subject);
    if (served !== undefined) relays.push({ answer: asked.answer.id, request: served.since, reply: served.answer.id });
    return served ?? asked;
  };
  const write = subject.write && follow(subject.write);
  return { facts: listFacts(reader, { ...subject, write, wrong: subject.wrong.map(follow), variables }), relays };
}

function listFacts(reader: StepReader, subject: ReadSubject): CodeFact[] {
  const { wrong, write, violation } = subject;
  const [answer] = wrong;
  if (answer === undefined) return [];
  const takeovers = listChanges(reader, subject);
  const outdated = wrong.map((own) => findOutdated(reader, own, subject)).find(({ length }) => length > 0) ?? [];
  if (write !== undefined) {
    const { ends, ways, minority } = new Trail(reader, subject, answer).follow();
    const count = minority === undefined ? [] : findCount(reader, write, minority);
    const known = [...ends, ...count, ...ways];
    // A value that was only late leaves the question why a node has answered without it.
    const isStale = ends.length === 0 && !takeovers.some(({ node }) => node === answer.answer.node);
    if (!isStale) return [...known, ...takeovers];
    const [permission] = outdated.length === 0 ? findPermission(reader, answer, subject) : [];
    if (permission === undefined) return [...known, ...outdated, ...takeovers];
    const ofWriter = write.answer.node === permission.node ? [] : findPermission(reader, write, subject);
    const missed = findMissedHandover(permission.record, subject);
    // A timeout has the record of the change that it leads to, so only this order puts it first.
    const handover = missed[0]?.isDecision === true ? [permission, ...missed] : [...missed, permission];
    return [...known, ...handover, ...ofWriter];
  }
  const place = violation.facts?.["place"];
  const changes = wrong.flatMap((own) => {
    if (typeof place === "string") return listLastWrites(reader, own, place);
    return own.answer.kind === "state" && own.answer.origin === "program" ? findLastChange(reader, own) : [];
  });
  const isNews = ({ time, node }: CodeFact): boolean => !changes.some((one) => one.time === time && one.node === node);
  return [...changes, ...(typeof place === "string" ? [] : outdated), ...takeovers.filter(isNews)];
}

/** The takeovers behind the wrong answers, and behind the write if another node has acknowledged it. */
function listChanges(
  reader: StepReader,
  { wrong, write, faultStarts: [faultAt = 0], variables }: ReadSubject,
): CodeFact[] {
  const find = (operation: Operation, since: Micros, end: "first" | "last"): CodeFact[] =>
    reader.listDeciders(operation).flatMap((node) => listTakeovers(reader, operation, { node, variables, since, end }));
  const ofAnswers = wrong.flatMap((own) =>
    find(own, Math.max(faultAt, write?.answer.time ?? 0), write ? "first" : "last"),
  );
  const facts = write && ofAnswers.length === 0 ? find(write, faultAt, "last") : ofAnswers;
  return [...new Map(facts.map((fact) => [`${fact.node} ${fact.time}`, fact])).values()].slice(-TAKEOVERS_MAX);
}
