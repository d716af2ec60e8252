// The key `explore.tail`: the load ends once the faults are over and the system has recovered. A load that goes on after that finds little.
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { readFacts } from "../checkers/history/recorded-operations.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator } from "../scenario/timeline.ts";
import type { RunHooks } from "./extension.ts";
import { LoadEnd } from "./load-end.ts";
import { watchServedWrites } from "./served-writes.ts";

const POLL: Micros = 100_000;
/** A history of which too little was answered has no verdict. This is twice the share that its rule demands. */
const ANSWERED_SHARE_MIN = 0.1;

export function endLoadAfterFaults(scenario: Scenario): RunHooks {
  const [least = 0, most = 0] = scenario.explore?.tail ?? [];
  const load = new LoadEnd(scenario);
  const hasHistory = scenario.workload.some(hasGenerator);
  return {
    changeMachines: (machines) => load.changeMachines(machines),
    connect(steering) {
      const { cluster, faults } = steering;
      const active = new Set<string>();
      /** The last start or end of a fault, and the first acknowledged write that began after it. */
      let changedAt: Micros = 0;
      let servedAt: Micros | undefined;
      let lastServedAt: Micros = 0;
      load.connect(steering);
      const onFault = (record: TraceRecord): void => {
        if (record.kind !== "fault" || record.phase === "touch") return;
        if (record.phase === "start") active.add(record.fault);
        else active.delete(record.fault);
        changedAt = record.time;
        servedAt = undefined;
      };
      cluster.trace.listen({ triggers: ["fault"], on: onFault });
      watchServedWrites(scenario, cluster.trace, ({ beganAt }) => {
        if (beganAt < changedAt) return;
        lastServedAt = cluster.kernel.now;
        servedAt ??= lastServedAt;
      });
      const counts = { ended: 0, answered: 0 };
      const onComplete = (record: TraceRecord): void => {
        if (record.kind !== "complete" || !hasHistory) return;
        counts.ended++;
        if (readFacts(record).error === undefined) counts.answered++;
      };
      cluster.trace.listen({ triggers: ["complete"], on: onComplete });
      const poll = (): void => {
        const { now } = cluster.kernel;
        if (faults.areStopped()) return;
        // One write may slip through before the trouble begins.
        const isStuck = now >= Math.max(changedAt, lastServedAt) + most;
        // A further fault might cure a system that is stuck, and so hide that.
        if (isStuck && active.size === 0 && changedAt > 0) faults.stopAll();
        const isEnough = servedAt !== undefined && counts.answered >= ANSWERED_SHARE_MIN * counts.ended;
        if (faults.areOver() && (isStuck || isEnough)) load.endAt(servedAt === undefined ? now : servedAt + least, now);
        else cluster.at(now + POLL, poll);
      };
      cluster.at(POLL, poll);
    },
    // A control without the faults then has as much load as this run had.
    rewrite: (_, loaded) => load.resize(loaded),
  };
}
