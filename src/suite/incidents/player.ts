// Starts an incident in a run that is under way, at the moment that its timing aims at. `round-watch.ts` then waits for its end.
// A search may play a few in a row.
import { followAnswers } from "../../model/answers.ts";
import { findGapMax } from "../../service/recovery/control.ts";
import { faultLog } from "../../lab/checkers/faults/fault-log.ts";
import { spinningView } from "../../service/calls/spinning.ts";
import type { Steering } from "../../lab/run/extension.ts";
import { faultsEnd } from "../../lab/scenario/timeline.ts";
import { findHolder } from "../../service/holders.ts";
import { leasesView } from "../../service/leases.ts";
import { findLastSuccess } from "../../service/regular/normal.ts";
import type { RegularWork } from "../../service/regular/regular-work.ts";
import { successLog } from "../../service/regular/success-log.ts";
import { FaultWriter, type Moment, type NamedFault } from "../../runner/steering/fault-writer.ts";
import { servingView } from "../../service/serving/serving.ts";
import { watchSetUp } from "../../survey/set-up.ts";
import { StepLog } from "../../survey/step-log.ts";
import type { Site, Survey } from "../../survey/survey.ts";
import { LeaderWatch } from "../../topology/leadership.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { Micros } from "../../trace/record.ts";
import type { FaultDraft, Incident, Prelude } from "./incident.ts";
import { PROOF_MIN, TIMES } from "../../service/times.ts";
import { outageMeter, type MeterBaseline } from "../../service/outages/meter.ts";
import { requestLog } from "../../service/outages/requests.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import type { Aim } from "./timings.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { CallSweep } from "./call-sweep.ts";
import { HiddenCounts } from "./hidden-counts.ts";
import type { CallPlace } from "../../sim/faults/trigger.ts";
import { AIM_MAX, RoundWatch, type Course, type Round, type WatchOptions } from "./round-watch.ts";

const POLL: Micros = 500_000;
/** The time for which the service works before an incident, once each kind of its work has succeeded. */
const LEAD: Micros = 7_500_000;
/** The time for which probes show who serves, before an incident begins. */
const PROBE_LEAD: Micros = 1_000_000;
/** The time for which an auditor writes before an incident begins. */
const AUDIT_LEAD: Micros = 2_500_000;
/** The calls that one incident hits lie within this time. */
const SERIES_MAX: Micros = 5_000_000;

export interface PlayerOptions extends WatchOptions {
  readonly survey: Survey;
  readonly aims: readonly [Aim, ...Aim[]];
  /** If the scenario lists the faults of the only incident: their ids. */
  readonly listedIds: readonly string[];
  /** The time from which those faults count their own times. */
  readonly listedAt: Micros;
  readonly baseline: MeterBaseline;
  readonly onEnd: () => void;
}

export class IncidentPlayer {
  static readonly views = [successLog, leasesView, faultLog, outageMeter, requestLog, spinningView, servingView];
  readonly played: Round[] = [];
  /** The time at which it stopped waiting. */
  endedAt: Micros | undefined;
  /** The rules that were broken at the last poll before the first fault. */
  #brokenBefore: readonly string[] = [];
  readonly #run: Steering;
  readonly #options: PlayerOptions;
  readonly #writer: FaultWriter;
  readonly #watch: RoundWatch;
  readonly #steps: StepLog;
  readonly #isSetUp: () => boolean;
  readonly #clients: ReadonlySet<string>;
  /** For each client: the ports of the new connections that the last round has reset. */
  readonly #resetPorts = new Map<string, Set<number>>();
  /** By site. */
  readonly #lastSteps = new Map<string, Step>();
  readonly #leaders = new Map<Incident, LeaderWatch>();
  /** The incident that waits for a step. */
  #aimed: { readonly aim: Aim; readonly sites: readonly Site[]; readonly startAt: Micros } | undefined;
  readonly #sweep: CallSweep | undefined;
  /** Of the only incident. */
  readonly #hidden: HiddenCounts | undefined;

  constructor(run: Steering, options: PlayerOptions) {
    const { scenario, survey } = options;
    this.#run = run;
    this.#options = options;
    this.#writer = new FaultWriter(run, scenario);
    this.#steps = new StepLog(scenario);
    this.#isSetUp = watchSetUp(run, survey);
    this.#clients = new Set(scenario.nodeList.clientIds);
    for (const { incident } of options.aims) {
      if (incident.leader === undefined) continue;
      const { nodes, evidence } = incident.leader;
      const acknowledgements = followAnswers(run).findAcknowledgements(nodes);
      const watch = new LeaderWatch(nodes, { readsMessages: evidence === "messages", acknowledgements });
      this.#leaders.set(incident, watch);
      run.cluster.trace.listen(watch);
    }
    const [{ incident }, other] = options.aims;
    this.#sweep = options.follower && new CallSweep(incident, options.follower);
    this.#hidden = other === undefined ? new HiddenCounts(run, incident, options) : undefined;
    this.#watch = new RoundWatch(run, {
      ...options,
      sweep: this.#sweep,
      hidden: this.#hidden,
      listAdded: () => this.faults,
    });
    run.faults.observe((step, place) => this.#onStep(step, place));
    run.readView(outageMeter).baseline = options.baseline;
    run.readView(servingView).models = survey.loads;
    const course = this.#playAll();
    const poll = (): void => {
      this.#watchLeader();
      if (!this.#hasBegun) this.#brokenBefore = run.listViolated();
      if (course.next().done !== true) return run.cluster.at(this.#now + POLL, poll);
      this.endedAt = this.#now;
      options.probes.endAt(this.#now);
      options.audit.endAt(this.#now);
      options.onEnd();
    };
    run.cluster.at(POLL, poll);
  }

  get faults(): readonly NamedFault[] {
    return this.#writer.faults;
  }

  /** True if a rule that the run has broken needed no incident for that. A rule reports only its first violation. */
  wasBrokenBefore(rule: string): boolean {
    return !this.#hasBegun || this.#brokenBefore.includes(rule);
  }

  /** The scenario's own faults only order the start. */
  get #hasBegun(): boolean {
    const ids = [...this.#options.listedIds, ...this.faults.map(({ id }) => id)];
    return this.#run.readView(faultLog).started.some(({ id }) => ids.includes(id));
  }

  get #now(): Micros {
    return this.#run.cluster.kernel.now;
  }

  *#playAll(): Course {
    const { aims, listedIds, listedAt, probes, audit } = this.#options;
    if (listedIds.length > 0) probes.beginAt(Math.max(this.#now, listedAt - PROBE_LEAD));
    if (listedIds.length > 0) audit.beginAt(Math.max(this.#now, listedAt - AUDIT_LEAD));
    if (listedIds.length === 0 && !(yield* this.#awaitStart())) return;
    for (const aim of aims) {
      if (listedIds.length > 0) this.#notePlayed(aim, listedIds);
      else yield* this.#sweep === undefined ? this.#aim(aim) : this.#breakCalls(aim, this.#sweep);
      const isNormal = yield* this.#watch.awaitRecovery(this.played.at(-1) as Round, {
        isLast: this.played.length === aims.length,
      });
      if (!isNormal || this.#run.listViolated().length > 0) return;
    }
  }

  /** The rules compare with what a run has shown before its first fault. @returns false if it has failed by then. */
  *#awaitStart(): Course<boolean> {
    const { scenario, survey, work } = this.#options;
    const { board } = this.#run.cluster;
    const isWorking = (id: string): boolean =>
      board.get(id, "process") !== undefined && board.get(id, "workload")?.value !== "setup";
    yield* this.#watch.waitUntil(Math.max(survey.window[0], faultsEnd(scenario)));
    const isReady = (): boolean => this.#isSetUp() && [...this.#clients].every(isWorking);
    if (!(yield* this.#watch.waitUntil(this.#now + TIMES.outage, isReady))) return false;
    const wholeTurnAt = this.#now + PROOF_MIN / 2 + findGapMax(work);
    const leadEnd = Math.min(wholeTurnAt, this.#now + LEAD);
    this.#options.audit.beginAt(Math.max(this.#now, leadEnd + this.#options.aims[0].delay - AUDIT_LEAD));
    yield* this.#watch.waitUntil(leadEnd);
    // If a slow job met its first fault before its first success, its missed turn would not count as downtime.
    const hasBegun = (kind: RegularWork): boolean => findLastSuccess(kind, this.#run.readView(successLog)) > -Infinity;
    yield* this.#watch.waitUntil(wholeTurnAt, () => work.every(hasBegun));
    return this.#run.listViolated().length === 0;
  }

  *#aim(aim: Aim): Course {
    const { incident, site, delay } = aim;
    const [from, to] = this.#options.survey.window;
    const { probes } = this.#options;
    let startAt = this.#now + delay;
    probes.beginAt(startAt);
    if (probes.hasWatchers) startAt += PROBE_LEAD;
    yield* this.#watch.waitUntil(startAt - POLL);
    if (aim.prelude !== undefined) startAt = yield* this.#playPrelude(aim, aim.prelude, startAt);
    if (site !== undefined) {
      const { lease, work } = this.#options;
      const wait = Math.min(AIM_MAX, 2 * (Math.max(findGapMax(work), (to - from) / site.count) + lease));
      for (const sites of [[site], incident.sites]) {
        this.#aimed = { aim, sites, startAt };
        if (yield* this.#watch.waitUntil(this.#now + wait, () => this.#aimed === undefined)) return;
      }
    }
    if (incident.hitCalls !== undefined) {
      this.#aimed = { aim, sites: incident.sites, startAt };
      yield* this.#watch.waitUntil(startAt + AIM_MAX, () => this.#aimed === undefined);
      this.#aimed = undefined;
      this.#notePlayed(aim, []);
      return;
    }
    if (incident.leader !== undefined)
      yield* this.#watch.waitUntil(this.#now + TIMES.patience, () => this.#findLeader(incident) !== undefined);
    const begin = (): void =>
      this.#begin(aim, aim.victim ?? this.#chooseVictim(incident), this.#writer.findNextMoment().at);
    this.#aimed = { aim, sites: [], startAt };
    this.#run.cluster.at(Math.max(startAt, this.#now), begin);
    yield* this.#watch.waitUntil(Infinity, () => this.#aimed === undefined);
  }

  /** To wait for a full recovery after each break would cost six times as much. The rules judge the end of the run. */
  *#breakCalls(aim: Aim, sweep: CallSweep): Course {
    const { survey, work, lease } = this.#options;
    const turn = Math.max(survey.window[1] - survey.window[0], 2 * findGapMax(work));
    // After the first break, a new line may be a retry. So every site must have shown itself before.
    yield* this.#watch.waitUntil(survey.window[1]);
    while (sweep.hasPending && !sweep.hasEnded) {
      sweep.isArmed = true;
      if (!(yield* this.#watch.waitUntil(this.#now + turn + lease, () => !sweep.isArmed))) break;
      const isBack = yield* this.#watch.awaitBreak(this.played.at(-1) as Round);
      sweep.hasEnded = !isBack || this.#run.listViolated().length > 0;
    }
    sweep.isArmed = false;
    this.#notePlayed(aim, []);
  }

  #breakCall(step: Step, site: string, place: CallPlace | undefined): void {
    const sweep = this.#sweep;
    const nth = sweep?.isArmed === true ? this.#steps.findNth(site, step) : 0;
    const due = nth === undefined ? undefined : sweep?.meet(step, site, place);
    if (due === undefined) return;
    const at = { [due.how.phase]: site, ...(nth !== undefined && nth > 1 && { nth }) };
    this.#notePlayed(this.#options.aims[0], this.#add([due.how.fault], at));
  }

  /** @returns the time from which the incident's own faults may begin. */
  *#playPrelude(aim: Aim, { faults, pause }: Prelude, startAt: Micros): Course<Micros> {
    const { time, at } = this.#writer.findNextMoment(Math.max(startAt, this.#now));
    const ids = this.#add(faults, at);
    this.#notePlayed(aim, ids);
    this.played.at(-1)?.preludeIds.push(...ids);
    // A poll would notice the end too late for the first call after it.
    const lengths = faults.map((fault) => parseDuration(textOf(fault["for"])) ?? Infinity);
    const knownEnd = time + Math.max(...lengths);
    const end = knownEnd < Infinity ? knownEnd : yield* this.#watch.awaitFaults(this.played.at(-1) as Round);
    yield* this.#watch.waitUntil(end + pause - POLL);
    return end + pause;
  }

  /** For an incident that begins at no call. */
  #chooseVictim(incident: Incident): string {
    const { nodes, sites } = incident;
    const busy = this.#lastSteps.get(sites[0]?.name ?? "");
    const holder = this.#findLeader(incident) ?? nodes.find((node) => this.#isHolder(node, incident));
    return holder ?? (busy && findVictim(incident, busy)) ?? nodes[0] ?? "";
  }

  #findLeader(incident: Incident): string | undefined {
    const leader = incident.leader && this.#leaders.get(incident)?.findLeader(incident.leader.evidence, this.#now);
    return incident.nodes.find((node) => node === leader);
  }

  /** Polls may miss that a leader steps down and is elected again at once. Its role shows that by the time of its claim. */
  #watchLeader(): void {
    const round = this.played.at(-1);
    if (round?.leader === undefined || round.incident.sparesLeader !== true) return;
    const { incident, leader, begunAt } = round;
    const isReplaced = (this.#findLeader(incident) ?? leader) !== leader;
    if (isReplaced || this.#leaders.get(incident)?.hasSteppedDown(leader, begunAt) === true)
      round.doubt ??= `${leader} lost its leadership, although only the link of a follower was faulty`;
  }

  #onStep(step: Step, place: CallPlace | undefined): void {
    if (step.type === "print") return;
    const site = this.#steps.count(step);
    this.#hidden?.onStep(step);
    this.#breakCall(step, site, place);
    this.#resetReconnect(step, site);
    this.#hitFurtherCall(step, site);
    this.#lastSteps.set(site, step);
    if (this.#aimed === undefined) return;
    const { aim, sites, startAt } = this.#aimed;
    if (this.#now < startAt || !sites.some(({ name }) => name === site)) return;
    const { nodes, isAtHolder = false, namesVictim = false } = aim.incident;
    const victim = findVictim(aim.incident, step);
    if (
      victim === undefined ||
      victim !== (aim.victim ?? victim) ||
      (isAtHolder && !this.#isHolder(victim, aim.incident))
    )
      return;
    const nth = this.#steps.findNth(site, step);
    // By its part in the call, the victim stays the right one if a fix or the shrinker changes who leads.
    const target =
      nodes.length === 1 || namesVictim || aim.victim !== undefined
        ? victim
        : victim === step.from
          ? "caller"
          : "callee";
    if (nth !== undefined) this.#begin(aim, target, { [aim.phase]: site, ...(nth > 1 && { nth }) });
  }

  /** See {@link Incident.hitCalls}. */
  #hitFurtherCall(step: Step, site: string): void {
    const series = this.#watch.series;
    if (series === undefined || series.left === 0 || this.#now > series.until) return;
    const { aim } = series;
    const nth = aim.incident.sites.some(({ name }) => name === site) ? this.#steps.findNth(site, step) : undefined;
    if (nth === undefined) return;
    series.left--;
    this.#strike(aim, step.to, { after: site, ...(nth > 1 && { nth }) });
  }

  /** See {@link Incident.reconnectResets}. */
  #resetReconnect(step: Step, site: string): void {
    const { from, to, connection } = step;
    const round = this.played.at(-1);
    if (round?.incident.reconnectResets === undefined || connection?.isFromClient !== true) return;
    const { nodes, length, reconnectResets } = round.incident;
    const first = this.#run.readView(faultLog).started.find(({ id }) => id === round.faultIds[0]);
    if (first === undefined || !nodes.includes(to) || !first.isOnLink(from, to)) return;
    // The steps of the same moment were written to an old connection.
    if (this.#now === first.from || this.#now >= first.from + length) return;
    const ports = this.#resetPorts.getOrInsertComputed(from, () => new Set<number>());
    if (ports.size >= reconnectResets || ports.has(connection.port)) return;
    const nth = this.#steps.findNth(site, step);
    if (nth === undefined) return;
    ports.add(connection.port);
    round.faultIds.push(this.#writer.add("reset", { at: { before: site, ...(nth > 1 && { nth }) } }).id);
  }

  #isHolder(node: string, incident: Incident): boolean {
    if (incident.leader !== undefined) return this.#findLeader(incident) === node;
    const { cluster, readView } = this.#run;
    return (
      cluster.board.get(node, "role")?.value === "leader" || findHolder(readView(leasesView), "*", this.#now) === node
    );
  }

  #begin(aim: Aim, victim: string, at: Moment["at"]): void {
    this.#aimed = undefined;
    const { hitCalls = 1 } = aim.incident;
    this.#watch.series = { aim, left: hitCalls - 1, until: this.#now + SERIES_MAX };
    this.#strike(aim, victim, at);
  }

  #strike(aim: Aim, victim: string, at: Moment["at"]): void {
    const drafts = aim.incident.draftFaults(victim, formatDuration(aim.incident.length), aim.timing);
    this.#notePlayed(aim, this.#add(drafts, at));
  }

  /** @returns the ids of the faults. */
  #add(drafts: readonly FaultDraft[], at: Moment["at"]): string[] {
    return drafts.map(({ kind, startsAfter, ...fields }) => {
      const delay = parseDuration(textOf(startsAfter));
      const start = delay === undefined ? at : this.#writer.findNextMoment(this.#now + delay).at;
      return this.#writer.add(kind, { at: start, ...fields }).id;
    });
  }

  /** The first faults of an incident begin its round, and later faults join that round. */
  #notePlayed(aim: Aim, faultIds: readonly string[]): void {
    const round = this.played[this.#options.aims.indexOf(aim)];
    if (round !== undefined) return void round.faultIds.push(...faultIds);
    this.#watch.beginRound();
    this.played.push({
      ...aim,
      begunAt: this.#now,
      faultIds: [...faultIds],
      preludeIds: [],
      cost: {},
      leader: this.#findLeader(aim.incident),
    });
    this.#resetPorts.clear();
  }
}

function findVictim({ nodes }: Incident, { from, to }: Step): string | undefined {
  return [from, to].find((node) => nodes.includes(node));
}
