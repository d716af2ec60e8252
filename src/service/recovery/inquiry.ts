// Start here. Decides whether a service returns to normal after its faults, for the rules about stopped and doubled work.
//
// An example. One error makes a worker skip the release of its lock, and `POST /prices` never succeeds again. Each step below is taken
// only if the one before has left a suspicion:
//
// 1. The *baseline* shows that this call is regular. In the judged run it is silent at the end.
// 2. The *long run* continues that run with its load, for about a minute. The call is still silent. A run that has itself
//    waited for so long needs no such continuation.
// 3. The *shared control* has no faults, another seed and replicas that are out of step. The call goes on there, so it is neither a
//    backlog that runs out nor an accident of timing.
// 4. The long run waits for over 20 minutes, and then restarts the service. The call comes back only then.
// 5. The *control*, which is the same seed without faults, confirms that the call would have gone on.
//
// Steps 1 to 3 are here, and the others in `stopped-work.ts` and `doubled-work.ts`. `idle-replicas.ts` judges single replicas.
// `lasting.ts` takes failed requests, calls and exits through the same steps, and `leftovers.ts` looks at connections and balancers.
//
// `service/regular/normal.ts` says what is normal, for rules, scripts and incidents alike, and `service/times.ts` has the deadlines. Each
// look into a longer run is a *probe* (`probes.ts`), which `runs/long-run.ts` carries out and `examine/runs/long-runs.ts` caches.
// `runs/open-world.ts` usually spares it a repetition of the run. Two other rules have their own logic: `recovers` follows calls that need
// not be regular, and `effects/stalls.ts` in the components' pack follows our own elections and locks.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { leasesView, type Leases } from "../leases.ts";
import { isAbnormal, Recovery } from "../regular/normal.ts";
import { ROUTINE, type RegularWork, type Routine } from "../regular/regular-work.ts";
import { successLog, type SuccessLog } from "../regular/success-log.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import type { OtherRuns, ProbeResult } from "../../lab/checkers/other-runs.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { Circumstances } from "./circumstances.ts";
import { judgeDoubled } from "./doubled-work.ts";
import { judgeIdle } from "./idle-replicas.ts";
import { areBackInTime, observeEnded, observeUntil, type Observation } from "./probes.ts";
import { judgeStopped } from "./stopped-work.ts";
import { keepRegular } from "./control.ts";
import { Suspicion, type Conclusion, type Symptom } from "./suspicion.ts";
import { outageMeter, type OutageMeter } from "../outages/meter.ts";
import { demoteLeaseTraffic } from "../regular/lease-traffic.ts";

export interface Findings {
  readonly routine: Routine;
  /** The work that is back to normal. */
  readonly listNormal: () => readonly { readonly work: RegularWork; readonly delay: Micros }[];
  /** True if that list is complete only once the run has gone on, after its verdicts. */
  readonly isPending?: boolean;
  readonly stopped?: Conclusion | undefined;
  readonly doubled?: Conclusion | undefined;
}

const NOTHING: Findings = { routine: { work: [], replicas: [], rare: [] }, listNormal: () => [] };

/** Stands in for a long run that is not needed, or that is made after the verdicts. */
const ASSUMED: Observation = { until: 0, states: {}, silences: [], ongoing: [] };

/** Why a run's regular work is not compared with other runs; `undefined` if it is. */
export function findObstacle({ stack, nodes }: RunFacts): string | undefined {
  return stack?.services?.[0] === undefined || nodes.length < 2 ? "no service talks to another node" : undefined;
}

/** Both rules share it, so that one cause gives one finding. */
export class Inquiry implements TraceListener {
  readonly triggers = [];
  readonly log: SuccessLog;
  readonly rules: Suspicion["rules"] = {};
  hasOtherFinding = false;
  readonly #leases: Leases;
  readonly circumstances: Circumstances;
  readonly meter: OutageMeter;
  #findings: Promise<Findings> | undefined;

  constructor(views: Views) {
    this.log = views.of(successLog);
    this.meter = views.of(outageMeter);
    this.#leases = views.of(leasesView);
    this.circumstances = new Circumstances(views);
  }

  on(): void {
    // Other views receive the records.
  }

  find(runs: OtherRuns, endTime: Micros): Promise<Findings> {
    return (this.#findings ??= this.#find(runs, endTime));
  }

  /** @param work  The regular work of the baseline. */
  createSuspicion(runs: OtherRuns, work: readonly RegularWork[], endTime: Micros): Suspicion {
    const { log, rules } = this;
    const all = demoteLeaseTraffic(work, log, this.#leases);
    return new Suspicion({ runs, log, rules, endTime, all, circumstances: this.circumstances, meter: this.meter });
  }

  async #find(runs: OtherRuns, endTime: Micros): Promise<Findings> {
    const { log } = this;
    if (!this.circumstances.hasFaults) return NOTHING;
    const { value: learned, problem = "it was interrupted" } = await runs.readBaseline(ROUTINE);
    if (learned === undefined) return { ...NOTHING, stopped: { type: "unchecked", reason: problem } };
    // The rules of such a workload judge whether its clients are served again.
    // If the load of the baseline lasts until its end, even the clients' requests seem to need no load.
    const { hasGenerator = false, hasOnlyGenerators = false } = log.run.stack ?? {};
    const own = learned.work.filter(
      ({ needsLoad, type }) => !(needsLoad && hasGenerator) && !(type === "request" && hasOnlyGenerators),
    );
    const suspicion = this.createSuspicion(runs, own, endTime);
    const routine = { ...learned, work: suspicion.all };
    const recovery = new Recovery(routine.work);
    recovery.update(log, endTime, log.load?.to);

    const excuses = recovery.open.map((work) => this.circumstances.findExcuse(work, endTime));
    const open = recovery.open.filter((_, i) => excuses[i] === undefined);
    const back = routine.work.filter((work) => !recovery.open.includes(work));
    const isCalm = areBackInTime(back, recovery, suspicion);
    const quiet = excuses.some(Boolean) ? [] : this.#listQuietReplicas(routine, endTime);
    suspicion.laterStates = recovery.states;
    const seemsEndless = hasGenerator && learned.work.some(({ type, needsLoad }) => type === "request" && !needsLoad);
    const isFutile = seemsEndless && (await this.#endsWithLoad(suspicion, [...open, ...quiet]));
    const watched = isFutile ? [] : [...open, ...quiet];
    const { value: glance, problem: obstacle } = await this.#glance(suspicion, watched, isCalm);
    const seen = { ...(glance ?? ASSUMED), states: suspicion.laterStates };
    const excused = recovery.open.filter((work) => !open.includes(work));
    const judged = routine.work.filter((work) => back.includes(work) || work.id in (glance?.states ?? {}));
    const { stopped, doubled } = await this.#judge(suspicion, judged, {
      ...seen,
      until: Math.max(endTime, seen.until),
    });
    const silent = quiet.filter(({ id }) => glance?.states[id]?.type === "silent");
    const idle = (stopped ?? doubled) === undefined ? await judgeIdle(suspicion, silent) : undefined;

    const listNormal: Findings["listNormal"] = () =>
      routine.work.flatMap((work) => {
        const since = suspicion.laterStates[work.id]?.since;
        return since === undefined ? [] : { work, delay: suspicion.measureOutage(work, since) };
      });
    const reason = (open.length > 0 ? obstacle : undefined) ?? excuses.find(Boolean);
    this.meter.later.isWorkBack ||= (stopped ?? reason) === undefined;
    const unchecked: Conclusion | undefined =
      reason === undefined ? findUnknown(back, recovery) : { type: "unchecked", reason, work: excused[0] };
    const conclusion = stopped ?? idle ?? unchecked;
    return { routine, listNormal, isPending: suspicion.isPending, stopped: conclusion, doubled };
  }

  /** The replicas that should be making calls again, and have not shown it yet. */
  #listQuietReplicas({ replicas, work }: Routine, endTime: Micros): RegularWork[] {
    const recovery = new Recovery(replicas, work);
    recovery.update(this.log, endTime);
    return recovery.open.filter((replica) => this.circumstances.findExcuse(replica, endTime) === undefined);
  }

  /** Continues the run for a short time. @param isCalm  True if no other work is under suspicion. */
  async #glance(
    suspicion: Suspicion,
    open: readonly RegularWork[],
    isCalm: boolean,
  ): Promise<ProbeResult<Observation>> {
    if (open.length === 0) return { value: ASSUMED };
    const { runs, all } = suspicion;
    const ownGlance = suspicion.findOwnGlance(open);
    if (ownGlance !== undefined) {
      const seen = observeEnded({ suspects: open, all }, this.log, ownGlance);
      suspicion.noteLater(seen);
      return { value: seen };
    }
    const control = suspicion.peekSharedControl();
    const regular = control === undefined ? open : keepRegular(open, control);
    const confirm = (seen: Observation): boolean => {
      suspicion.noteLater(seen);
      return areBackInTime(regular, seen, suspicion);
    };
    const probe = observeUntil({ suspects: open, all }, suspicion.findGlanceEnd(open));
    const result = await runs.probeLongRun(probe, isCalm ? ASSUMED : undefined, confirm);
    suspicion.isPending = result.value === ASSUMED;
    if (result.value !== undefined && !suspicion.isPending) suspicion.noteLater(result.value);
    return result;
  }

  /**
   * Generated clients never go on, so a long run would wait in vain for the work that they cause. The shared control would clear that
   * work afterwards. It serves all seeds, so it is asked first.
   */
  async #endsWithLoad(suspicion: Suspicion, open: readonly RegularWork[]): Promise<boolean> {
    if (open.length === 0 || open.some(({ id }) => suspicion.laterStates[id]?.type === "multiplied")) return false;
    const { value: control } = await suspicion.probeSharedControl();
    return control !== undefined && keepRegular(open, control).length === 0;
  }

  /** A second leader no longer polls for the lock, and without a leader all replicas do. So the work that says most is judged first. */
  async #judge(
    suspicion: Suspicion,
    judged: readonly RegularWork[],
    seen: Observation,
  ): Promise<Pick<Findings, "stopped" | "doubled">> {
    const suspects = { stopped: [] as RegularWork[], doubled: [] as RegularWork[] };
    const order = new Set<Symptom>();
    for (const work of judged) {
      const state = seen.states[work.id];
      if (!isAbnormal(state) && !suspicion.isLate(work, state?.since)) continue;
      const rule = state?.type === "multiplied" ? "doubled" : "stopped";
      suspects[rule].push(work);
      if (rule in this.rules) order.add(rule);
    }
    const conclusions: { stopped?: Conclusion | undefined; doubled?: Conclusion | undefined } = {};
    for (const rule of order) {
      conclusions[rule] = await (rule === "stopped"
        ? judgeStopped(suspicion, suspects.stopped, seen)
        : judgeDoubled(suspicion, suspects.doubled));
      if (conclusions[rule]?.type === "failure") break;
    }
    return conclusions;
  }
}

function findUnknown(all: readonly RegularWork[], { states }: Recovery): Conclusion | undefined {
  for (const work of all) {
    const state = states[work.id];
    if (state?.type === "unknown") return { type: "unchecked", reason: state.reason, work };
  }
  return undefined;
}

export const inquiryView = defineView((views) => new Inquiry(views));
