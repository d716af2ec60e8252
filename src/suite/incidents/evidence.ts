// A pass needs evidence. This file decides whether a timing without a failure counts, and nothing else can call one "survived".
import type { RunHooks } from "../../lab/run/extension.ts";
import type { RunResult } from "../../results/result.ts";
import type { IncidentCost, IncidentOutcome } from "../../runner/failures/incident-outcome.ts";
import { RECORD_KINDS } from "../../trace/record.ts";
import type { Incident } from "./incident.ts";

/** What the run of a timing has shown of its incident. */
export interface Evidence {
  /** The ids of the incident's own faults, without those that only prepare it. */
  readonly faultIds: readonly string[];
  /** True if the run went on until the incident was over, and the wait for the recovery too. */
  readonly isComplete: boolean;
  /** True if any node sent, printed or stored something after the first fault had begun. */
  readonly hasActivity: boolean;
}

export interface EvidencedRun {
  readonly result: RunResult;
  readonly evidence: Evidence;
  readonly cost: IncidentCost;
}

type Gap = Required<Pick<IncidentOutcome, "verdict" | "reason">>;

/**
 * Says why a run without a failure proves nothing. The verdict is `not-exercised` if the scenario gave the incident nothing to act
 * on, and `inconclusive` if Faultline did not carry the incident out.
 *
 * @param incident  Absent for the faults that a scenario lists itself.
 * @returns `undefined` if the timing counts.
 */
export function findMissingEvidence({ result, evidence, cost }: EvidencedRun, incident?: Incident): Gap | undefined {
  const { target = "", isUnused, hitCalls, ways, own } = incident ?? {};
  const faults = result.faults.filter(({ id }) => evidence.faultIds.includes(id));
  if (evidence.faultIds.length === 0 && ((hitCalls ?? ways) === undefined || !evidence.isComplete))
    return { verdict: "inconclusive", reason: "the run ended before its fault began" };
  if (!evidence.isComplete) return { verdict: "inconclusive", reason: "the run ended before the incident did" };
  if (evidence.faultIds.length === 0) return notExercised(`no call went to ${target} after the start-up`);
  if (isUnused === true && target !== "") return notExercised(`no work uses ${target}`);
  if (faults.every(({ touched }) => touched === 0)) return notExercised("its faults met no connection and no work");
  if (!evidence.hasActivity) return notExercised("no work was going on when its faults began, or afterwards");
  // The user's own faults may be judged by a final check. A built-in incident is judged by the work that must come back.
  const needsRecovery = incident !== undefined && own === undefined && result.exitCode === 0;
  if (needsRecovery && (cost.normalAfter ?? cost.abnormalFor) === undefined)
    return notExercised("no work repeats in the run, so nothing shows a recovery");
  return undefined;
}

function notExercised(reason: string): Gap {
  return { verdict: "not-exercised", reason };
}

const ACTIVITY = (["sent", "invoke", "point"] as const).map((kind) => RECORD_KINDS.indexOf(kind));

/** Finds {@link Evidence.hasActivity} for one run. */
export class ActivityWatch {
  hasActivity = false;

  readonly extension = (): RunHooks => {
    let countActivity = (): number => 0;
    let countAtFault = Infinity;
    return {
      connect({ cluster: { trace } }) {
        countActivity = () => ACTIVITY.reduce((sum, kind) => sum + (trace.counts[kind] ?? 0), 0);
        trace.listen({ triggers: ["fault"], on: () => (countAtFault = Math.min(countAtFault, countActivity())) });
      },
      review: (findings) => {
        this.hasActivity = countActivity() > countAtFault;
        return findings;
      },
    };
  };
}
