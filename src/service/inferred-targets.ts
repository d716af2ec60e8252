// The targets of faults that only the calls of a service show: the holder of a lock, and a leader that records no role.
import { parseHolder, parseRole } from "../sim/faults/targets.ts";
import { isAtCall, parseSign, readAtCall } from "../sim/faults/trigger.ts";
import { LeaderWatch } from "../topology/leadership.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { targetsOf } from "../lab/scenario/targets.ts";
import { findHolder } from "./holders.ts";
import { leasesView } from "./leases.ts";
import { soloWorkersView } from "./regular/solo-worker.ts";
import type { RunHooks } from "../lab/run/extension.ts";
import { answerLog } from "../model/answers.ts";

const LEADER_ROLES = ["leader", "primary", "followers", "any-follower"];

/** Only a run that may ask for such a target pays for its view. */
export function inferTargets(scenario: Scenario): RunHooks {
  const { faults, catalog, script, nodes } = scenario;
  const awaitsTakeover = faults
    .flatMap(({ at, until }) => [at, until])
    .some((step) => isAtCall(step) && parseSign(readAtCall(step).text)?.sign === "takeover");
  const targets = faults.flatMap((fault) => targetsOf(fault, catalog.faultKinds).flat());
  const mayName = (isMeant: (target: string) => boolean): boolean =>
    script !== undefined || awaitsTakeover || targets.some(isMeant);
  const needsHolder = mayName((target) => parseHolder(target) !== undefined);
  const needsLeader =
    mayName((target) => LEADER_ROLES.includes(parseRole(target).role)) &&
    nodes.some(({ run, command }) => (run ?? command) !== undefined) &&
    !nodes.some(({ observe = {} }) => Object.keys(observe).some((state) => /^role\b/.test(state)));
  return {
    views: [...(needsHolder ? [leasesView] : []), ...(needsLeader ? [soloWorkersView, answerLog] : [])],
    connect({ cluster, readView }) {
      cluster.findHolder = (key) => findHolder(readView(leasesView), key, cluster.kernel.now);
      if (!needsLeader) return;
      // A leader whose followers pass writes on shows only by its messages.
      // A server that its replicas share is the hub of their messages too, and no leader.
      const peers = [...scenario.nodeList.clusters.values()].filter(({ length }) => length > 1).flat();
      const messages = new LeaderWatch(peers, { acknowledgements: [] });
      cluster.trace.listen(messages);
      cluster.findSoloWorker = (candidates) =>
        readView(soloWorkersView).findLeader(candidates) ??
        readView(answerLog)
          .loads.map((load) => load.findSoleServer())
          .find((node) => node !== undefined && candidates.includes(node)) ??
        messages.findLeader("messages", cluster.kernel.now);
    },
  };
}
