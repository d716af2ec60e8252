// Start here. Decides whether a service returns to normal after its faults, for the rules about stopped and doubled work.
//
// An example. One error makes a worker skip the release of its lock, and `POST /prices` never succeeds again. Each step below is taken
// only if the one before has left a suspicion:
//
// 1. The *baseline* shows that this call is regular. In the judged run it is silent at the end.
// 2. The *long run* continues that run with its load, for about a minute. The call is still silent.
// 3. The *shared control* has no faults, another seed and replicas that are out of step. The call goes on there, so it is neither a
//    backlog that runs out nor an accident of timing.
// 4. The long run waits for over 20 minutes, and then restarts the service. The call comes back only then.
// 5. The *control*, which is the same seed without faults, confirms that the call would have gone on.
//
// Steps 1 to 3 are here, and the others in `stopped-work.ts` and `doubled-work.ts`. `idle-replicas.ts` judges single replicas.
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros } from "../../../trace/record.ts";
import { leasesView, type Leases } from "../../service/leases.ts";
import { listDoing, Recovery, type WorkState } from "../../service/regular/normal.ts";
import { ROUTINE, type RegularWork, type Routine } from "../../service/regular/regular-work.ts";
import { successLog, type SuccessLog } from "../../service/regular/success-log.ts";
import type { RunFacts } from "../facts.ts";
import type { OtherRuns } from "../other-runs.ts";
import { defineView, type Views } from "../views/views.ts";
import { Circumstances } from "./circumstances.ts";
import { judgeDoubled } from "./doubled-work.ts";
import { judgeIdle } from "./idle-replicas.ts";
import { areBackInTime, expectNormal, observeUntil, type Observation } from "./probes.ts";
import { judgeStopped } from "./stopped-work.ts";
import { keepRegular, Suspicion, type Conclusion, type Symptom } from "./suspicion.ts";

export interface Findings {
  readonly routine: Routine;
  /** The work that is back to normal. `delay` is absent where nobody will read it. */
  readonly listNormal: () => readonly { readonly work: RegularWork; readonly delay?: Micros }[];
  /** True if that list is complete only once the run has gone on, after its verdicts. */
  readonly isPending?: boolean;
  readonly stopped?: Conclusion | undefined;
  readonly doubled?: Conclusion | undefined;
}

const NOTHING: Findings = { routine: { work: [], replicas: [], rare: [] }, listNormal: () => [] };

/** Why a run's regular work is not compared with other runs; `undefined` if it is. */
export function findObstacle({ stack, nodes }: RunFacts): string | undefined {
  return stack?.files?.[0] === undefined || nodes.length < 2 ? "no Node.js file talks to another node" : undefined;
}

/** Both rules share it, so that one cause gives one finding. */
export class Inquiry implements TraceListener {
  readonly triggers = [];
  readonly log: SuccessLog;
  readonly rules: Suspicion["rules"] = {};
  hasOtherFinding = false;
  readonly #leases: Leases;
  readonly #circumstances: Circumstances;
  #findings: Promise<Findings> | undefined;

  constructor(views: Views) {
    this.log = views.of(successLog);
    this.#leases = views.of(leasesView);
    this.#circumstances = new Circumstances(views);
  }

  on(): void {
    // Other views receive the records.
  }

  /** @param isKept  True if somebody will read how soon the work was back. */
  find(runs: OtherRuns, endTime: Micros, isKept: boolean): Promise<Findings> {
    return (this.#findings ??= this.#find(runs, endTime, isKept));
  }

  /** @param work  The regular work of the baseline. */
  createSuspicion(runs: OtherRuns, work: readonly RegularWork[], endTime: Micros): Suspicion {
    const { log, rules } = this;
    const all = this.#demoteLeaseTraffic(work);
    return new Suspicion({ runs, log, rules, endTime, all, circumstances: this.#circumstances });
  }

  async #find(runs: OtherRuns, endTime: Micros, isKept: boolean): Promise<Findings> {
    const { log } = this;
    if (!this.#circumstances.hasFaults) return NOTHING;
    const { value: learned, problem = "it was interrupted" } = await runs.readBaseline(ROUTINE);
    if (learned === undefined) return { ...NOTHING, stopped: { type: "unchecked", reason: problem } };
    // The rules of such a workload judge whether its clients are served again.
    const own = learned.work.filter(({ needsLoad }) => !needsLoad || log.run.stack?.hasGenerator !== true);
    const suspicion = this.createSuspicion(runs, own, endTime);
    const routine = { ...learned, work: suspicion.all };
    const recovery = new Recovery(routine.work);
    recovery.update(log, endTime, log.load?.to);

    const excuses = recovery.open.map((work) => this.#circumstances.findExcuse(work, endTime));
    const open = recovery.open.filter((_, i) => excuses[i] === undefined);
    const back = routine.work.filter((work) => !recovery.open.includes(work));
    const isCalm = areBackInTime(back, recovery, suspicion);
    const quiet = excuses.some(Boolean) ? [] : this.#listQuietReplicas(routine, endTime);
    const { seen, problem: obstacle } = await this.#glance(suspicion, [...open, ...quiet], { isKept, isCalm });
    const reason = (open.length > 0 ? obstacle : undefined) ?? excuses.find(Boolean);
    const states: Record<string, WorkState> = { ...recovery.states, ...seen.states };
    const excused = recovery.open.filter((work) => !open.includes(work));
    const judged = routine.work.filter((work) => !recovery.open.includes(work) || work.id in seen.states);
    const { stopped, doubled } = await this.#judge(suspicion, judged, { ...seen, states });
    const silent = quiet.filter(({ id }) => seen.states[id]?.type === "silent");
    const idle = (stopped ?? doubled) === undefined ? await judgeIdle(suspicion, silent) : undefined;

    const listNormal: Findings["listNormal"] = () =>
      judged.flatMap((work) => {
        const state = suspicion.laterStates[work.id] ?? states[work.id];
        if (!isKept) return [{ work }];
        if (state?.since === undefined) return [];
        return [{ work, delay: suspicion.measureOutage(work, state.since) }];
      });
    const unchecked = reason === undefined ? undefined : ({ type: "unchecked", reason, work: excused[0] } as const);
    return { routine, listNormal, isPending: suspicion.isPending, stopped: stopped ?? idle ?? unchecked, doubled };
  }

  /** The replicas that should be making calls again, and have not shown it yet. */
  #listQuietReplicas({ replicas, work }: Routine, endTime: Micros): RegularWork[] {
    const recovery = new Recovery(replicas, work);
    recovery.update(this.log, endTime);
    return recovery.open.filter((replica) => this.#circumstances.findExcuse(replica, endTime) === undefined);
  }

  /** Who asks for a lock, and how often, changes with its holder. That is no doubled work, and the last thing to name a finding by. */
  #demoteLeaseTraffic(all: readonly RegularWork[]): RegularWork[] {
    const isLeaseTraffic = (work: RegularWork): boolean =>
      listDoing(work, this.log).some(({ lastCall }) => lastCall !== undefined && this.#leases.isLeaseCall(lastCall));
    const ofLeases = all
      .filter(isLeaseTraffic)
      .map((work): RegularWork => ({ ...work, type: "upkeep", isSolo: false }));
    return [...all.filter((work) => !isLeaseTraffic(work)), ...ofLeases];
  }

  /**
   * Continues the run for a short time. `problem` says why that was not possible.
   *
   * @param run.isCalm  True if no other work is under suspicion.
   */
  async #glance(
    suspicion: Suspicion,
    open: readonly RegularWork[],
    { isKept, isCalm }: { readonly isKept: boolean; readonly isCalm: boolean },
  ): Promise<{ readonly seen: Observation; readonly problem?: string }> {
    const { runs, all, endTime } = suspicion;
    const states = Object.fromEntries(open.map(({ id }) => [id, { type: "normal" } as const]));
    const normal: Observation = { until: endTime, states, silences: [], ongoing: [] };
    const control = open.length === 0 ? undefined : suspicion.peekSharedControl();
    const regular = control === undefined ? open : keepRegular(open, control);
    const suspects = isKept ? open : regular;
    if (suspects.length === 0) return { seen: normal };
    const until = suspicion.findGlanceEnd(open);
    const likely = isCalm && regular.length === open.length ? normal : undefined;
    const confirm = (seen: Observation): boolean => {
      suspicion.laterStates = seen.states;
      return areBackInTime(suspects, seen, suspicion);
    };
    const { value, problem } = isKept
      ? await runs.probeLongRun(observeUntil({ suspects, all }, until), likely, confirm)
      : await runs.probeLongRun(expectNormal({ suspects, all }, until, suspicion), "normal");
    suspicion.isPending = value === normal;
    if (problem !== undefined) return { seen: { ...normal, states: {} }, problem };
    return { seen: value === "normal" ? normal : { ...value, states: { ...states, ...value.states } } };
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
      if (state === undefined || (state.type === "normal" && !suspicion.isLate(work, state.since))) continue;
      const rule = state.type === "doubled" ? "doubled" : "stopped";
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

export const inquiryView = defineView((views) => new Inquiry(views));
