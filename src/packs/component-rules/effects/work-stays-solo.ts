import { defineChecker, needsFault } from "../../../lab/checkers/checker.ts";
import { DOUBLED_RATE_MIN } from "../../../service/recovery/doubled-work.ts";
import { findObstacle } from "../../../service/recovery/inquiry.ts";
import { RegularWorkCheck } from "../../../service/recovery/regular-work-check.ts";

const NAME = "work-stays-solo";

export const workStaysSolo = defineChecker(NAME, {
  isAboutServices: true,
  title: "Work is not multiplied",
  headline: "Work kept a multiple of its usual rate",
  rule: "After the faults, no regular write of a service keeps a multiple of its usual rate, whether one replica makes it or several.",
  details: [
    `Work is multiplied at ${DOUBLED_RATE_MIN} times its rate without faults. Replicas may share it, they may overlap for a while, and a backlog may drain.`,
  ],
  unexercised: "no service makes a regular write",
  // It applies to program files only, which no record identifies.
  needs: [],
  triggers: [],
  premises: (run) => needsFault(run) ?? findObstacle(run),
  create(context) {
    const check = new RegularWorkCheck(context, "doubled", NAME);
    return {
      on: () => undefined,
      applies: () => check.countWrites() > 0 || check.findings?.doubled !== undefined,
      consult: (runs, endTime, hasFailed) => check.consult(runs, endTime, { hasFailed }),
      end: () => check.reportDoubling(),
    };
  },
});
