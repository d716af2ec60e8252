// The probes that a search makes after its run without faults. They measure the times by which its faults are scaled.
import { measureScale } from "../../examine/reactions.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { measureModel } from "../../runner/faults/failover.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";
import type { Survey } from "../../survey/survey.ts";
import { describeFacts, type FactLine } from "../../model/describe.ts";

const adopted = new WeakMap<Survey, Survey>();

export async function probeSurvey(loaded: LoadedScenario, faultless: Survey): Promise<Survey> {
  const known = adopted.get(faultless);
  if (known !== undefined) return known;
  const survey = await measureModel(loaded, faultless);
  const hasStorms = survey.cluster?.role === "under-test" || loaded.scenario.plan !== undefined;
  return hasStorms && hasProjectNodes(loaded.scenario) ? measureScale(loaded, survey) : survey;
}

/** Takes the probes that another process has made. */
export function adoptProbes(faultless: Survey, probed: Survey): void {
  adopted.set(faultless, probed);
}

/** The facts that the probes have shown. Only a cluster's storage decides which faults it gets. */
export function describeProbed({ scenario }: LoadedScenario, survey: Survey): FactLine[] {
  const isCluster = survey.cluster !== undefined && survey.cluster.role !== "part";
  return describeFacts(scenario, { ...survey, storage: isCluster ? survey.storage : undefined });
}
