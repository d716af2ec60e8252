// Start here. Which lines of the project led to a failure? Each answer is a fact that the steps of a repeated run prove.
//
// Suppose that r3 acknowledges a write of 7000012, and that r1 later lacks it.
//
// 1. `subject.ts` reads that value, its key and both answers from the violation. The repeated run keeps the steps that bear on them.
// 2. `trail.ts` looks for the value on r1, whose code has never seen it. So `lost-messages.ts` finds the send that was dropped.
// 3. `decision.ts` looks at the conditions behind both answers, and `silences.ts` at what stopped with the fault, if the failure is a stall.
//
// Nothing is rated. If no question has an answer, there is no fact.
import { formatSeconds } from "../../text/units.ts";
import type { CodeFact } from "../../trace/origins.ts";
import type { Step, StepLog } from "../../trace/steps.ts";
import { findDecision, findLastChange, listLastWrites } from "./decision.ts";
import { listSilences } from "./silences.ts";
import { StepReader } from "./step-reader.ts";
import type { Operation, Subject } from "./subject.ts";
import { Trail } from "./trail.ts";

export { findSubject } from "./subject.ts";

const FACTS_MAX = 4;

/** The most telling first, and one for each function. */
export function listFacts(subject: Subject, log: StepLog): CodeFact[] {
  if (log.fullAt !== undefined) {
    const text = `has made more steps than the log holds. It ends at ${formatSeconds(log.fullAt)}, and shows no cause`;
    const { time, record, life } = log.steps.at(-1) as Step;
    return [{ time, record, node: life.node, text }];
  }
  const reader = new StepReader(log);
  const byFunction = Map.groupBy(ask(reader, subject), (fact) => {
    const around = fact.place && reader.findFunction(fact.place);
    return around === undefined ? (fact.place?.line ?? fact) : `${around.file} ${around.owner}`;
  });
  return [...byFunction.values()].slice(0, FACTS_MAX).map(([first]) => first as CodeFact);
}

function ask(reader: StepReader, subject: Subject): CodeFact[] {
  const { wrong, write, violation, faultStarts } = subject;
  const [answer] = wrong;
  if (answer === undefined) return listSilences(reader, subject);
  const decisions = wrong.map((own) => findDecision(reader, own, { action: nameAction(own, subject), faultStarts }));
  const ofWrite = write && findDecision(reader, write, { action: "acknowledges the write", faultStarts });
  const all = [...decisions, ...(ofWrite ? [ofWrite] : [])];
  const results = all.flatMap((one) => one.results);
  const outdated = all.flatMap((one) => one.outdated);
  const turns = all.flatMap((one) => one.turns.slice(0, 1));
  if (write !== undefined) {
    const { ends, ways } = new Trail(reader, subject, answer).follow();
    const [first, others] = ends.length > 0 ? [ends, []] : [ways.slice(0, 1), ways.slice(1)];
    // A value that was only late leaves the question why a node has answered without it.
    const ofAnswer = ends.length > 0 ? [] : decisions.flatMap((one) => one.outdated);
    return [...first, ...results, ...ofAnswer, ...(ofWrite?.outdated ?? []), ...others, ...turns];
  }
  const changes = wrong.flatMap((own) => {
    const place = violation.facts?.["place"];
    if (typeof place === "string") return listLastWrites(reader, own, place);
    return own.answer.kind === "state" && own.answer.origin === "program" ? findLastChange(reader, own) : [];
  });
  return [
    ...changes,
    ...results,
    ...outdated,
    ...turns,
    ...(violation.facts?.isUnserved === true ? listSilences(reader, subject) : []),
  ];
}

function nameAction({ answer }: Operation, { write }: Subject): string {
  if (answer.kind !== "sent") return "gets there";
  return write === undefined ? "answers" : "gives the wrong answer";
}
