// The survey watches the whole default load, since some traffic comes only every ten seconds. Most runs of the nemesis need less.
import type { Micros } from "../trace/record.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { canEndLoad } from "./load-end.ts";
import type { Survey } from "./survey.ts";

/** The load from the first success of a client. The nemesis prolongs it where its episodes need more. */
const CLUSTER_WINDOW: Micros = 6_500_000;

/** Shortens the window of a cluster that is the subject of its scenario, unless the scenario states its times. */
export function withShortClusterWindow(survey: Survey, { scenario, input }: LoadedScenario): Survey {
  const { cluster } = survey;
  const statesTimes =
    scenario.plan !== undefined ||
    scenario.explore?.window !== undefined ||
    input.workload?.some(({ until }) => until !== undefined) === true;
  if (cluster?.standing !== "subject" || statesTimes || !canEndLoad(scenario)) return survey;
  const [from, to] = cluster.window;
  return { ...survey, cluster: { ...cluster, window: [from, Math.min(to, from + CLUSTER_WINDOW)] } };
}
