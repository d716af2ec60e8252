// Makes steps of the facts that `../causes` has found in the project's code.
import type { AccountStep, CodeLine, EventMark } from "../../results/cluster-explanation.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { shorten } from "../../text/words.ts";
import type { CodeFact } from "../../trace/origins.ts";
import type { ClusterRun } from "./cluster-run.ts";
import { describeReceipt, findHandled } from "./decisions.ts";

const LABEL_MAX = 40;

export function listCodeSteps(run: ClusterRun): AccountStep[] {
  const facts = run.trace.origins?.facts ?? [];
  const steps = facts.filter(({ isAside }) => isAside !== true).map((fact) => describeFact(fact, run));
  // Of two things that a node does on one message, the first says more.
  const isRepeated = (step: AccountStep, i: number): boolean =>
    steps
      .slice(0, i)
      .some(
        ({ record, marks }) =>
          record === step.record && marks[0]?.type === "message" && step.marks[0]?.type === "message",
      );
  return steps.filter((step, i) => !isRepeated(step, i));
}

export function tellFact({ time, record, node, text, place, isDecision }: CodeFact): AccountStep {
  const label = shorten(maskSecrets(text).replace(/ in \S+\(\).*|[:,.] .*/, ""), LABEL_MAX);
  const mark: EventMark = { type: "event", node, at: { time, record }, text: label };
  const step = { ...mark.at, text: maskSecrets(`${node} ${text}.`), marks: [mark] };
  if (place !== undefined) return { ...step, isInCode: true, place: { file: place.file, line: place.line } };
  // A restart and the arrival of a message have records of their own.
  return isDecision === true ? { ...step, isInCode: true } : step;
}

function describeFact(fact: CodeFact, run: ClusterRun): AccountStep {
  const step = tellFact(fact);
  const delivery = fact.isDecision === true ? findHandled(run, fact.node, fact.record) : undefined;
  if (delivery === undefined) return step;
  const receipt = describeReceipt(delivery, run, { action: maskSecrets(fact.text) });
  const marks = receipt.marks.map((arrow) => ({ ...arrow, text: step.marks[0]?.text ?? "" }));
  return { ...receipt, marks, ...(step.place && { place: step.place, isInCode: true }) };
}

export function listFactLines(facts: readonly CodeFact[] = []): CodeLine[] {
  return facts.flatMap(({ place, node }) => (place ? { ...place, role: maskSecrets(`${node} ${place.role}`) } : []));
}
