// Plays incidents one after another in a run that is under way. The next one begins when the service is back to normal.
import { findGapMax } from "../../../lab/checkers/recovery/suspicion.ts";
import { faultLog } from "../../../lab/checkers/faults/fault-log.ts";
import type { Steering } from "../../../lab/run/extension.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import { faultsEnd } from "../../../lab/scenario/timeline.ts";
import { findHolder } from "../../../lab/service/holders.ts";
import { leasesView } from "../../../lab/service/leases.ts";
import { Recovery } from "../../../lab/service/regular/normal.ts";
import type { RegularWork } from "../../../lab/service/regular/regular-work.ts";
import { successLog } from "../../../lab/service/regular/success-log.ts";
import { findLongestLimit } from "../../../runner/plans/settling.ts";
import { FaultWriter, type Moment, type NamedFault } from "../../../runner/steering/fault-writer.ts";
import { watchSetUp } from "../../../runner/survey/set-up.ts";
import { StepLog } from "../../../runner/survey/step-log.ts";
import type { Site, Survey } from "../../../runner/survey/survey.ts";
import type { Step } from "../../../trace/calls/step.ts";
import { getOrAdd } from "../../../trace/maps.ts";
import type { Micros } from "../../../trace/record.ts";
import type { IncidentCost } from "../../findings/incident-outcome.ts";
import type { Incident } from "./incident.ts";
import { GAPS, PROOF_MIN, TIMES } from "../../../lab/service/times.ts";
import { outageMeter, type MeterBaseline } from "../../../lab/service/outages/meter.ts";
import { requestLog } from "../../../lab/service/outages/requests.ts";
import { withoutLabels } from "../../../trace/metrics.ts";

const POLL: Micros = 500_000;
/** The longest wait for the step at which an incident is to begin. */
const AIM_MAX: Micros = 300_000_000;

export interface Round {
  readonly incident: Incident;
  /** If that does not come, it begins at another site of the incident, or else at any time. */
  readonly site: Site | undefined;
  readonly phase: "before" | "after";
}

export interface PlayedRound extends Round {
  readonly begunAt: Micros;
  readonly faultIds: string[];
  cost: IncidentCost;
}

export interface RoundsOptions {
  /** It lists the faults of an incident at the start-up. */
  readonly scenario: Scenario;
  readonly survey: Survey;
  readonly rounds: readonly Round[];
  readonly startUpFaultIds: readonly string[];
  readonly work: readonly RegularWork[];
  readonly baseline: MeterBaseline;
  readonly lease: Micros;
  readonly onEnd: () => void;
}

/** Each `yield` waits for the next poll. */
type Course<Result = void> = Generator<void, Result>;

export class Rounds {
  static readonly views = [successLog, leasesView, faultLog, outageMeter, requestLog];
  readonly played: PlayedRound[] = [];
  /** True if the last round broke a rule, or the service did not get back to normal. */
  isCut = false;
  readonly #run: Steering;
  readonly #options: RoundsOptions;
  readonly #writer: FaultWriter;
  readonly #steps: StepLog;
  readonly #isSetUp: () => boolean;
  readonly #clients: ReadonlySet<string>;
  /** For each client: the ports of the new connections that the last round has reset. */
  readonly #resetPorts = new Map<string, Set<number>>();
  /** The round that waits for its step. */
  #aimed: Round | undefined;
  #countsBefore = { attempts: 0, failed: 0 };

  constructor(run: Steering, options: RoundsOptions) {
    const { scenario, survey } = options;
    this.#run = run;
    this.#options = options;
    this.#writer = new FaultWriter(run, scenario);
    this.#steps = new StepLog(scenario);
    this.#isSetUp = watchSetUp(run, survey);
    this.#clients = new Set(scenario.nodeList.clientIds);
    run.faults.observe((step) => this.#onStep(step));
    run.readView(outageMeter).baseline = options.baseline;
    const course = this.#playAll();
    const poll = (): void => {
      if (course.next().done !== true) return run.cluster.at(this.#now + POLL, poll);
      options.onEnd();
    };
    run.cluster.at(POLL, poll);
  }

  get faults(): readonly NamedFault[] {
    return this.#writer.faults;
  }

  get #now(): Micros {
    return this.#run.cluster.kernel.now;
  }

  *#playAll(): Course {
    const { rounds, startUpFaultIds } = this.#options;
    for (const round of rounds) {
      if (round.incident.position === "first") this.#notePlayed(round, startUpFaultIds);
      else {
        if (this.played.length === 0 && !(yield* this.#awaitStart())) return;
        yield* this.#aim(round);
      }
      const isNormal = yield* this.#awaitRecovery(this.played.at(-1) as PlayedRound);
      this.isCut = !isNormal || this.#run.listViolated().length > 0;
      if (this.isCut) return;
    }
  }

  /** The rules compare with what a run has shown before its first fault. @returns false if it has failed by then. */
  *#awaitStart(): Course<boolean> {
    const { scenario, survey, work } = this.#options;
    const { board } = this.#run.cluster;
    const isWorking = (id: string): boolean =>
      board.get(id, "process") !== undefined && board.get(id, "workload")?.value !== "setup";
    yield* this.#waitUntil(Math.max(survey.window[0], faultsEnd(scenario)));
    const isReady = (): boolean => this.#isSetUp() && [...this.#clients].every(isWorking);
    if (!(yield* this.#waitUntil(this.#now + TIMES.outage, isReady))) return false;
    yield* this.#waitUntil(this.#now + PROOF_MIN / 2 + findGapMax(work));
    return this.#run.listViolated().length === 0;
  }

  *#aim(round: Round): Course {
    const [from, to] = this.#options.survey.window;
    const gap = round.site === undefined ? 0 : (to - from) / round.site.count + this.#options.lease;
    this.#aimed = round;
    const hasBegun = (): boolean => this.#aimed === undefined;
    const wait = Math.min(AIM_MAX, 2 * gap);
    if (yield* this.#waitUntil(this.#now + wait, hasBegun)) return;
    this.#aimed = { ...round, site: undefined };
    if (yield* this.#waitUntil(this.#now + wait, hasBegun)) return;
    const { nodes } = round.incident;
    const victim = nodes.find((node) => this.#isHolder(node)) ?? nodes[0] ?? "";
    this.#begin(round, victim, this.#writer.findNextMoment().at);
  }

  #onStep(step: Step): void {
    if (step.type === "print") return;
    const site = this.#steps.count(step);
    this.#resetReconnect(step, site);
    const round = this.#aimed;
    const wanted = round?.site === undefined ? round?.incident.sites : [round.site];
    if (round === undefined || wanted?.some(({ name }) => name === site) !== true) return;
    const { nodes, isAtHolder = false } = round.incident;
    const victim = [step.from, step.to].find((node) => nodes.includes(node));
    if (victim === undefined || (isAtHolder && !this.#isHolder(victim))) return;
    const nth = this.#steps.findNth(site, step);
    // By its part in the call, the victim stays the right one if a fix or the shrinker changes who leads.
    const target = nodes.length === 1 ? victim : victim === step.from ? "caller" : "callee";
    if (nth !== undefined) this.#begin(round, target, { [round.phase]: site, ...(nth > 1 && { nth }) });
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
    const ports = getOrAdd(this.#resetPorts, from, () => new Set<number>());
    if (ports.size >= reconnectResets || ports.has(connection.port)) return;
    const nth = this.#steps.findNth(site, step);
    if (nth === undefined) return;
    ports.add(connection.port);
    round.faultIds.push(this.#writer.add("reset", { at: { before: site, ...(nth > 1 && { nth }) } }).id);
  }

  #isHolder(node: string): boolean {
    const { cluster, readView } = this.#run;
    return (
      cluster.board.get(node, "role")?.value === "leader" || findHolder(readView(leasesView), "*", this.#now) === node
    );
  }

  #begin(round: Round, victim: string, at: Moment["at"]): void {
    this.#aimed = undefined;
    const drafts = round.incident.draftFaults(victim);
    const ids = drafts.map(({ kind, ...fields }) => this.#writer.add(kind, { at, ...fields }).id);
    this.#notePlayed(round, ids);
  }

  #notePlayed(round: Round, faultIds: readonly string[]): void {
    this.#countsBefore = { ...this.#run.readView(requestLog).counts };
    this.played.push({ ...round, begunAt: this.#now, faultIds: [...faultIds], cost: {} });
    this.#resetPorts.clear();
  }

  /** @returns true if the service is back to normal. */
  *#awaitRecovery(round: PlayedRound): Course<boolean> {
    const { work, lease, scenario } = this.#options;
    const healedAt = yield* this.#awaitFaults(round);
    const recovery = new Recovery(work);
    recovery.after = healedAt;
    const isNormal = (): boolean =>
      recovery.update(this.#run.readView(successLog), this.#now) &&
      this.#now >= healedAt + PROOF_MIN &&
      this.#run.readView(outageMeter).listFailing().length === 0;
    // TCP and most clients double their pauses, so they may wait for as long again as the fault lasted.
    const patience = round.incident.length + lease + TIMES.patience + PROOF_MIN + GAPS * findGapMax(work);
    yield* this.#waitUntil(healedAt + patience, isNormal);
    const limit = healedAt + patience + TIMES.outage + findLongestLimit(scenario);
    yield* this.#waitUntil(limit, () => !this.#run.isRuleWaiting(healedAt));
    const isBack = isNormal();
    round.cost = this.#measure(round, isBack ? undefined : this.#now - healedAt);
    return isBack;
  }

  #measure({ incident, begunAt }: PlayedRound, abnormalFor: Micros | undefined): IncidentCost {
    const metrics = this.#run.readView(outageMeter).read(this.#now, incident.position === "first" ? 0 : begunAt)();
    const { loads, counts } = this.#run.readView(requestLog);
    const before = this.#countsBefore;
    const normalAfter = metrics["recovery"]?.value;
    return {
      ...(loads.length > 0 && { requests: counts.attempts - before.attempts, failed: counts.failed - before.failed }),
      ...(abnormalFor === undefined ? normalAfter !== undefined && { normalAfter } : { abnormalFor }),
      metrics: withoutLabels(metrics),
    };
  }

  /** @returns the end of the round's faults, or the first effect of one that has no end. */
  *#awaitFaults({ faultIds, incident, begunAt }: PlayedRound): Course<Micros> {
    const listEnds = (): Micros[] => {
      const own = this.#run.readView(faultLog).started.filter(({ id }) => faultIds.includes(id));
      return own.map(({ touchedAt, to }) => (incident.position === "last" ? touchedAt : to)).filter(Number.isFinite);
    };
    yield* this.#waitUntil(begunAt + incident.length + AIM_MAX, () => listEnds().length === faultIds.length);
    if (incident.reconnectResets !== undefined) yield* this.#waitUntil(this.#now + incident.length);
    return Math.max(begunAt, ...listEnds());
  }

  /** @returns true if `isEnough` ended the wait. */
  *#waitUntil(time: Micros, isEnough = (): boolean => false): Course<boolean> {
    while (!isEnough()) {
      if (this.#now >= time) return false;
      yield;
    }
    return true;
  }
}
