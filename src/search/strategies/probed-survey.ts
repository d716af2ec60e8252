// The probes that a search makes after its run without faults. They measure the times by which its faults are scaled.
import { measureScale } from "../../examine/reactions.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { measureModel } from "../../runner/faults/failover.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";
import type { Survey } from "../../survey/survey.ts";

const adopted = new WeakMap<Survey, Survey>();

export async function probeSurvey(loaded: LoadedScenario, faultless: Survey): Promise<Survey> {
  const known = adopted.get(faultless);
  if (known !== undefined) return known;
  const survey = await measureModel(loaded, faultless);
  const hasStorms = survey.cluster?.standing === "subject" || loaded.scenario.plan !== undefined;
  return hasStorms && hasProjectNodes(loaded.scenario) ? measureScale(loaded, survey) : survey;
}

/** Takes the probes that another process has made. */
export function adoptProbes(faultless: Survey, probed: Survey): void {
  adopted.set(faultless, probed);
}
