// The rules about lost and repeated work, for the flows and effects that the baseline has taught. They only word what the meter has seen.
import { defineChecker, needsFault, type Checker, type CheckerOptions } from "../../lab/checkers/checker.ts";
import { DAMAGE_RULES } from "../../results/damage.ts";
import type { Violation } from "../../results/verdict.ts";
import type { Micros } from "../../trace/record.ts";
import type { Count } from "./counts.ts";
import { workMeter } from "./work-meter.ts";

type Words = Pick<CheckerOptions, "title" | "headline" | "rule" | "details" | "unexercised">;

export const noLostWork = defineWorkRule("lost", {
  title: "Accepted work is done",
  headline: "Accepted work was lost",
  rule: "If most acknowledged ids reach some call without faults, all do with them.",
  details: ["The check `leads-to`, or a limit on the metric `lost`, replaces this rule."],
  unexercised: "no id goes from an acknowledged call to another call",
});

export const noRepeatedWork = defineWorkRule("repeated", {
  title: "Work takes effect once",
  headline: "Work took effect twice",
  rule: "If a call takes effect once for each id without faults, it also does with them.",
  details: ["The check `at-most-once`, or a limit on the metric `repeated`, replaces this rule."],
  unexercised: "no call has an id of its own",
});

function defineWorkRule(metric: Count["metric"], words: Words): Checker {
  return defineChecker(DAMAGE_RULES[metric] as string, {
    ...words,
    isAsked: true,
    triggers: [],
    premises: needsFault,
    create(context) {
      const meter = context.views.of(workMeter);
      const end = (endTime: Micros): void => {
        const counts = meter.listLearned(metric);
        context.judged(counts.length);
        const damaged = counts.filter(({ ids }) => ids.length > 0);
        for (const { text, check = "" } of damaged.filter(({ isCutShort }) => isCutShort))
          context.warn(`${text}. To wait for longer, add checks: [all, ${check}]`);
        const proven = damaged.filter(({ isCutShort }) => isCutShort !== true);
        const described = proven.map((count): Violation => ({
          ...meter.describe(count, endTime),
          site: count.work,
          amount: count.ids.length,
          headline: count.text,
          hint: adviseOnDenial([count]),
        }));
        for (const violation of described.sort((a, b) => a.record - b.record)) context.violated(violation);
        const usual = counts.filter(({ usualText }) => usualText !== undefined);
        if (usual[0] !== undefined)
          context.inconclusive(
            `even without faults, ${usual[0].usualText ?? ""}, which would hide the same damage by a fault. ${adviseOnDenial(usual)}`,
          );
      };
      return { on: () => undefined, end };
    },
  });
}

function adviseOnDenial(counts: readonly Count[]): string {
  const calls = [...new Set(counts.map(({ call }) => `{ call: ${JSON.stringify(call)}, by: none }`))];
  return `If that is intended, as for best-effort events, add protectedCalls: [${calls.join(", ")}]`;
}
