import { defineChecker } from "../../../lab/checkers/checker.ts";
import { defineView } from "../../../lab/checkers/views/views.ts";
import { formatCount, plural } from "../../../text/words.ts";
import { POINTS, programOf } from "../points.ts";
import { findCommonestError, Tally, type Count, type WorkloadCounts } from "../tally.ts";

/** A history with fewer successes, or with a smaller share of answers, would pass on almost any system. */
const SUCCESSES_MIN = 10;
const ANSWERED_PERCENT_MIN = 5;
/** So many attempts without a success are no bad luck. */
const ATTEMPTS_MIN = 10;

const TALLY = defineView(({ run }) => new Tally(run.nodes));

/** It is never violated: a system that serves no request breaks no promise about its data, and proves none either. */
export const enoughOperations = defineChecker("enough-operations", {
  title: "Enough operations succeed",
  rule: `The client works, at least ${SUCCESSES_MIN} of its operations succeed, and so does each of its functions.`,
  live: "safety",
  triggers: [`point:${POINTS.invalid}`],
  isAsked: true,
  create(context) {
    const tally = context.views.of(TALLY);
    return {
      on(record) {
        if (record.kind === "point") context.inconclusive(String(record.fields["message"]));
      },
      end() {
        // The steps of an HTTP workload beside these have rules of their own.
        const own = [...tally.byModel].filter(([model]) =>
          context.run.nodes.some(({ program }) => program === programOf(model)),
        );
        for (const [model, counts] of own) {
          context.judged(counts.all.ok);
          const lack = describeLack(counts, tally.failedOpens);
          if (lack !== undefined) context.inconclusive(`in the workload "${model}", ${lack}`);
        }
        if (own.length === 0) context.inconclusive(`no operation began${describeErrors(tally.failedOpens)}`);
      },
    };
  },
});

function describeLack({ all, byFunction }: WorkloadCounts, failedOpens: Count): string | undefined {
  // One broken function is the better explanation, also of too few successes in all.
  for (const [name, count] of byFunction)
    if (all.ok > 0 && count.ok === 0 && count.begun >= ATTEMPTS_MIN)
      return `none of ${formatCount(count.begun)} calls of ${name} succeeded${describeErrors(count)}`;
  if (all.ok < SUCCESSES_MIN || 100 * all.answered < ANSWERED_PERCENT_MIN * all.begun) {
    const errors = describeErrors(all) || describeErrors(failedOpens);
    return `only ${formatCount(all.ok)} of ${plural(all.begun, "operation")} succeeded, too few for a verdict${errors}`;
  }
  return undefined;
}

function describeErrors(count: Count): string {
  const error = findCommonestError(count);
  return error === undefined ? "" : `; the most frequent error was: ${error.text}`;
}
