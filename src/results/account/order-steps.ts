// The one place that orders and shortens the steps of an account, whichever explanation they come from.
import { byMoment, isInference, type AccountStep } from "../cluster-explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { sentence } from "../../text/words.ts";

const STEPS_MAX = 8;

/** Sorts the steps, and joins neighbours until they fit, the shortest first. A fault is joined with another fault if it can. */
export function orderSteps(given: readonly AccountStep[]): AccountStep[] {
  const steps = given.toSorted(byMoment);
  const isFault = ({ marks }: AccountStep): boolean => marks[0]?.type === "fault";
  const findCost = (a: AccountStep, b: AccountStep): number => {
    if (a.isBad ?? b.isBad) return Infinity;
    if (isInference(a) !== isInference(b)) return Number.MAX_VALUE;
    return (a.text.length + b.text.length) * (isFault(a) === isFault(b) ? 1 : 3);
  };
  while (steps.length > STEPS_MAX) {
    const costs = steps.slice(1).map((step, i) => findCost(steps[i] as AccountStep, step));
    const cost = Math.min(...costs);
    // A fact and an inference never share a step. If nothing else can be joined, the inference goes.
    if (cost >= Number.MAX_VALUE && steps.some(isInference)) {
      steps.splice(steps.findIndex(isInference), 1);
      continue;
    }
    const at = costs.indexOf(cost);
    const [a, b] = steps.slice(at, at + 2) as [AccountStep, AccountStep];
    steps.splice(at, 2, {
      ...a,
      text: `${sentence(a.text)} ${formatSeconds(b.time) === formatSeconds(a.time) ? "" : `At ${formatSeconds(b.time)}: `}${b.text}`,
      marks: [...a.marks, ...b.marks],
      evidence: {
        kind: a.evidence?.kind ?? "fact",
        records: [a, b].flatMap(({ evidence }) => evidence?.records ?? []),
      },
    });
  }
  return steps;
}
