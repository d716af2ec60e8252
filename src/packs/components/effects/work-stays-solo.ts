import { defineChecker, needsFault } from "../../../lab/checkers/checker.ts";
import { DOUBLED_RATE_MIN } from "../../../lab/checkers/recovery/doubled-work.ts";
import { findObstacle } from "../../../lab/checkers/recovery/inquiry.ts";
import { RegularWorkCheck } from "../../../lab/checkers/recovery/regular-work-check.ts";

const NAME = "work-stays-solo";

export const workStaysSolo = defineChecker(NAME, {
  title: "One replica's work is not doubled",
  headline: "Several replicas kept doing the work of one",
  rule: "After the faults, a write that one replica of a Node.js service makes alone is not made by several for good.",
  details: [
    `Work is doubled at ${DOUBLED_RATE_MIN} times its rate without faults. Replicas may share it, and they may overlap for a while.`,
  ],
  unexercised: "no replica makes a regular write alone",
  // It applies to program files only, which no record identifies.
  needs: [],
  triggers: [],
  premises: (run) => needsFault(run) ?? findObstacle(run),
  create(context) {
    const check = new RegularWorkCheck(context, "doubled", NAME);
    return {
      on: () => undefined,
      applies: () => check.countSolo() > 0 || check.findings?.doubled !== undefined,
      consult: (runs, endTime, hasFailed) => check.consult(runs, endTime, { hasFailed }),
      end: () => check.reportDoubling(),
    };
  },
});
