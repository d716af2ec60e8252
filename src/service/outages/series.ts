// Gives each step of a workload and each kind of regular work its outages, from the histories of a run and what is usual without faults.
import type { Micros } from "../../trace/record.ts";
import {
  joinOutages,
  listLateStarts,
  listStepOutages,
  listWorkOutages,
  type Outage,
  type UsualStep,
} from "../downtime/downtime.ts";
import type { LoadHistory, StepHistory, Wait } from "../downtime/step-log.ts";
import type { KindHistory } from "../downtime/work-log.ts";
import type { FailingRequests } from "../regular/normal.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import type { WorkHistory } from "../regular/success-log.ts";
import type { Span } from "../regular/tally.ts";
import { findPauseMax } from "../times.ts";
import { nameReply } from "./attempt.ts";
import type { UsualReplies } from "./usual.ts";

/** Plain data. */
export interface RequestHistory {
  readonly loads: readonly LoadHistory[];
  readonly failing: readonly FailingRequests[];
}

/** One step of a workload, or one kind of regular work. */
export interface Series {
  /** Its name in metrics, accepted results and messages: `POST /orders`, or `POST /rows to store`. */
  readonly label: string;
  /** The name of the regular work in the success log. */
  readonly work?: string;
  /** The usual time between two successes. */
  readonly gap: Micros;
  /** Of regular work: by how much its longest gap without faults exceeds the usual one. */
  readonly jitter?: Micros;
  /** True for regular work that users feel only through other work. */
  readonly isInternal?: boolean;
  /** In order and without overlap. */
  readonly outages: readonly Outage[];
  /** The last failed request that the scenario does not have without faults, and whether more may follow. */
  readonly lastFailure?: { readonly time: Micros; readonly isOpen: boolean } | undefined;
}

export interface StepSeries extends Series {
  /** The longest waits for an answer, each without the part that is usual. */
  readonly waits: readonly Wait[];
}

interface Circumstances {
  /** The start of the first fault. */
  readonly from: Micros;
  /** The times in which a fault lets the clients rest. */
  readonly lulls: readonly Span[];
}

interface StepCircumstances extends Circumstances {
  readonly usual: UsualReplies;
  /** Replaces the outages of the workloads whose clients ask a cluster. */
  readonly served: readonly (ReadonlyMap<string, readonly Outage[]> | undefined)[];
}

interface WorkCircumstances extends Circumstances {
  /** From the end of the load to that of the run. A long run resumes the load after it. */
  readonly finalRest: Span;
  /** True if the rules have found that whatever is still silent was not due any more. */
  readonly isWorkBack: boolean;
  readonly isLongRun: boolean;
}

export function readStepSeries(
  { loads, failing }: RequestHistory,
  { from, lulls, usual, served }: StepCircumstances,
): StepSeries[] {
  const findUsual = ({ step, calm, interruptions }: StepHistory): UsualStep => ({
    latency: Math.max(calm.latency, usual.waits.get(step) ?? 0),
    errors: [...new Set(interruptions.flatMap(({ failures }) => failures.map(([text]) => text)))].filter((text) =>
      usual.lossRates.has(nameReply({ step, text })),
    ),
    isRefused: usual.refusedSteps.has(step),
  });
  const unusual = failing.filter(({ id }) => !usual.lossRates.has(id)).sort((a, b) => b.lastAt - a.lastAt);
  return loads.flatMap((load, i) => {
    const outages = served[i] ?? listStepOutages(load, findUsual);
    return load.steps.map((history): StepSeries => {
      const { step, waits } = history;
      const { latency } = findUsual(history);
      const failure = unusual.find(({ last }) => last.step === step);
      const isOpen = failure !== undefined && !failure.isOver && failure.recurs;
      // A cluster has recovered once it serves, even if a standby still refuses for a moment.
      const delaysRecovery = failure !== undefined && (isOpen || served[i] === undefined);
      return {
        label: step,
        gap: load.gap,
        outages: joinOutages(outages.get(step) ?? [], [{ from: -Infinity, to: from }, ...lulls]),
        lastFailure: delaysRecovery ? { time: failure.lastAt, isOpen } : undefined,
        waits: waits.flatMap((wait) => (wait.to < from ? [] : { ...wait, from: wait.from + latency })),
      };
    });
  });
}

export function readWorkSeries(work: RegularWork, history: WorkHistory, circumstances: WorkCircumstances): Series {
  const { name, label, rhythm, firstAt, needsLoad } = work;
  const { from, lulls, finalRest, isWorkBack, isLongRun } = circumstances;
  const pauseMax = findPauseMax(rhythm.gapMax);
  const rests = finalRest.to - finalRest.from > pauseMax ? [...lulls, finalRest] : lulls;
  const never: KindHistory = { routes: new Map(), silences: [{ after: -Infinity, to: history.now, isOpen: true }] };
  const kind = history.kinds.get(name) ?? never;
  const lastSuccessAt = kind.silences.at(-1)?.after ?? -Infinity;

  const usual = { rhythm, firstAt, rests };
  const found = [...listWorkOutages(kind, usual), ...listLateStarts(kind, usual)];
  const outages = found.flatMap((outage): Outage[] => {
    const hasStopped = outage.isOpen && lastSuccessAt <= outage.from;
    if (hasStopped && isWorkBack && (outage.isSilent || isLongRun)) return [];
    // Work that needs the load cannot show a recovery while the clients rest. If it is back as soon as they resume,
    // it may have recovered at any time during that rest, so its outage ends where the rest began.
    const endsWithRest = needsLoad && outage.to >= finalRest.to && outage.to <= finalRest.to + pauseMax;
    const loadEnd = needsLoad ? (history.loadEnd ?? Infinity) : Infinity;
    // A route cannot come back while no route has anything to do.
    if (outage.isOpen && isWorkBack && isLongRun && history.now - lastSuccessAt > pauseMax)
      return [{ ...outage, to: Math.min(lastSuccessAt, loadEnd), isOpen: false }];
    const to = Math.min(endsWithRest ? finalRest.from : outage.to, outage.isOpen ? loadEnd : Infinity);
    return [{ ...outage, to, isOpen: outage.isOpen && (!outage.isSilent || to - outage.from > pauseMax) }];
  });
  const idle = [{ from: -Infinity, to: from }, ...(needsLoad ? lulls : [])];
  return {
    label,
    work: name,
    gap: rhythm.gap,
    jitter: rhythm.gapMax - rhythm.gap,
    outages: joinOutages(outages, idle),
  };
}
