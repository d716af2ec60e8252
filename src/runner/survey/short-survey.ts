// A cluster under a generated load does the same in every second, so its survey need not last as long as the default load.
import type { Micros } from "../../trace/record.ts";
import type { RunHooks } from "../../lab/run/extension.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { canEndLoad, LoadEnd } from "./load-end.ts";

/** The load that is surveyed, from the first success of a client. */
const SURVEYED: Micros = 6_000_000;

/** @param isSubject  True if the run so far shows a cluster that is the subject of its scenario. */
export function shortenSurvey({ scenario, input }: LoadedScenario, isSubject: () => boolean): RunHooks {
  const statesTimes =
    scenario.plan !== undefined ||
    scenario.explore?.window !== undefined ||
    input.workload?.some(({ until }) => until !== undefined) === true;
  if (statesTimes || !canEndLoad(scenario)) return {};
  const end = new LoadEnd(scenario);
  return {
    changeMachines: (machines) => end.changeMachines(machines),
    connect(run) {
      const { cluster } = run;
      let hasSucceeded = false;
      const endLoad = (): void => {
        if (isSubject()) end.endAt(cluster.kernel.now, cluster.kernel.now);
      };
      const on = (): void => {
        if (!hasSucceeded) cluster.at(cluster.kernel.now + SURVEYED, endLoad);
        hasSucceeded = true;
      };
      end.connect(run);
      cluster.trace.listen({ triggers: ["complete:ok"], on });
    },
  };
}
