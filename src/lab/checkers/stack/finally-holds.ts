import { defineChecker } from "../checker.ts";
import { textOf } from "../views/fields.ts";

/** Reads the results that `lab/stack/final-checks.ts` records, one for each entry. */
export const finallyHolds = defineChecker("finally", {
  title: "The final checks pass",
  headline: "A final check failed",
  rule: "After all workloads and faults have ended, each entry of `finally` passes.",
  live: "safety",
  triggers: ["point:finally.verdict"],
  isAsked: true,
  create(context) {
    let open = context.run.stack?.finals.length ?? 0;
    return {
      on(record) {
        if (record.kind !== "point" || record.origin !== "world") return;
        const { holds, check, message } = record.fields;
        open--;
        context.judged();
        if (holds === true) return;
        context.violated({
          record: record.cause < 0 ? record.id : record.cause,
          time: record.time,
          nodes: [record.node],
          message: `The final check ${textOf(check)} failed: ${textOf(message)}`,
          expected: `${textOf(check)} passes`,
          observed: textOf(message),
          facts: { check: textOf(check) },
        });
      },
      end() {
        if (open > 0)
          context.inconclusive(
            `the run ended before ${open === 1 ? "an entry" : `${open} entries`} of finally had a result`,
          );
      },
    };
  },
});
