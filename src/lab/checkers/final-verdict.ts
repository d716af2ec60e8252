// A run that has broken one rule is red. To prove that it also breaks another one can take twenty simulated minutes, and decides nothing.
import type { OtherRuns } from "./other-runs.ts";

/** Ends the consultation of a rule. Its message is the reason of that rule's verdict. */
export class VerdictIsFinal extends Error {
  constructor(brokenRule: string) {
    super(`it was not judged, since it needs a further run and ${brokenRule} has already failed`);
  }
}

/**
 * Refuses the runs that are made for one seed alone, once a rule is broken. The runs that all seeds share stay available.
 *
 * @param findBroken  Returns the name of such a rule.
 */
export function withFinalVerdict(runs: OtherRuns, findBroken: () => string | undefined): OtherRuns {
  const refuseIfFinal = (): void => {
    const broken = findBroken();
    if (broken !== undefined) throw new VerdictIsFinal(broken);
  };
  return {
    confirmedRules: runs.confirmedRules,
    readBaseline: (reading) => runs.readBaseline(reading),
    learnPromises: () => runs.learnPromises(),
    measureLoads: () => runs.measureLoads(),
    probeSharedControl: (probe, period) => runs.probeSharedControl(probe, period),
    peekSharedControl: (probe, period) => runs.peekSharedControl(probe, period),
    followTasks: (options) => runs.followTasks(options),
    async probeLongRun(probe, likely, confirm) {
      refuseIfFinal();
      return runs.probeLongRun(probe, likely, confirm);
    },
    async probeControl(probe) {
      refuseIfFinal();
      return runs.probeControl(probe);
    },
  };
}
