// Decides during a run which steps to hit. It hits the planned steps, and adds follow-up faults at those that only a
// fault brings about: retries and recoveries. Each fault becomes an ordinary one at a call, so that the run can be repeated from its list.
import type { FaultSpec } from "../../../sim/faults/registry.ts";
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Step } from "../../../trace/calls/step.ts";
import { isProcessRecord, isStart } from "../../../trace/process-ends.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import { leasesView } from "../../../service/leases.ts";
import { watchSetUp } from "../../../survey/set-up.ts";
import { StepLog } from "../../../survey/step-log.ts";
import type { Steering } from "../../../lab/run/extension.ts";
import type { FaultInput, Scenario } from "../../../lab/scenario/model.ts";
import type { SearchAction } from "../../../runner/faults/actions.ts";
import { isAtHolder, type NextFault, type RunStrategy } from "./run-strategy.ts";
import { pick } from "../../../plans/pick.ts";
import { drawStrength } from "./fault-lengths.ts";
import type { SearchSpace } from "./search-space.ts";
import type { ActionLimits } from "../../../runner/faults/action-limits.ts";
import { CHANCES_PPM } from "../shares.ts";

/** A site that repeats within this time belongs to one burst, such as an election. */
const BURST: Micros = 300_000;
/** Steps of a burst that may get a follow-up fault. */
const BURST_STEPS = 3;
const SITE_FOLLOW_UPS = 3;
/** A reconnect is cut within one of these numbers of steps. A plain WebSocket needs a few, and Socket.IO about ten. */
const RECONNECT_STEPS = [4, 6, 12];
/** Time for a restarted Node.js process to listen again. */
const START_UP: Micros = 30_000;

/** A generated fault. */
export interface InjectedFault {
  readonly site: string;
  readonly action: SearchAction;
  readonly fault: FaultInput & { readonly id: string };
}

interface InjectorOptions {
  readonly scenario: Scenario;
  readonly space: SearchSpace;
  readonly limits: ActionLimits;
  readonly strategy: RunStrategy;
  readonly random: RngStream;
}

interface SiteState {
  /** Its steps in the window. */
  count: number;
  lastAt: Micros;
  /** Steps of the current burst that were candidates for a follow-up fault. */
  burst: number;
  /** True if its last step was hit, so that the next one may be a retry. */
  wasHit: boolean;
  /** Follow-up faults that it may still get. */
  followUpsLeft: number;
}

export class Injector {
  readonly hits: InjectedFault[] = [];
  readonly #options: InjectorOptions;
  readonly #run: Steering;
  readonly #log: StepLog;
  readonly #sites = new Map<string, SiteState>();
  readonly #ids: Set<string>;
  readonly #isSetUp: () => boolean;
  /** The end of each node's last generated outage. */
  readonly #outUntil = new Map<string, Micros>();
  /** For each client whose reconnect is to be cut: the port of its old connection, and the steps to go. */
  readonly #reconnects = new Map<string, { readonly port: number; stepsLeft: number }>();
  #firstHit: { readonly site: string; readonly from: string; readonly until: Micros } | undefined;
  #lastHit: { readonly from: string; readonly until: Micros } | undefined;
  /** The strategy's next faults that come once, and are still due. */
  readonly #chain: Extract<NextFault, { action: SearchAction }>[];
  #followUps = 0;
  #isDisturbed: boolean;

  constructor(run: Steering, options: InjectorOptions) {
    const { scenario } = options;
    this.#options = options;
    this.#run = run;
    this.#isDisturbed = options.strategy.hitsNewSites === true;
    this.#log = new StepLog(scenario);
    this.#isSetUp = watchSetUp(run, options.space.survey);
    this.#ids = new Set(scenario.faults.map(({ id, kind }) => id ?? kind));
    this.#chain = (options.strategy.next ?? [])
      .filter((next) => "action" in next)
      .filter(({ when }) => when !== "same-step");
    run.faults.observe((step) => this.#onStep(step));
    run.cluster.trace.listen({
      triggers: ["state:process", "fault"],
      on: (record) => {
        if (!isProcessRecord(record)) this.#isDisturbed = true;
        else if (isStart(record) && record.fields["reason"] === "restart")
          this.#log.noteRestart(record.node, record.time);
      },
    });
  }

  #onStep(step: Step): void {
    if (step.type === "print") return;
    const { space, strategy } = this.#options;
    const { now } = this.#run.cluster.kernel;
    const { site, marks } = this.#log.note(step, now);
    if (step.request?.isHandshake === true || this.#continue(step, site)) return;
    if (now < strategy.window[0] || now >= strategy.window[1]) return;
    if (!this.#isSetUp()) return;
    const state = this.#countStep(site, now);
    if (this.#cutReconnect(step, site)) return;
    const planned = strategy.targets.get(site)?.get(state.count);
    const mayBeRetry = state.wasHit && step.type === "call";
    const isUnusual = this.#isDisturbed && (mayBeRetry || !space.isUsual(site, marks));
    state.wasHit = planned !== undefined && this.#hit(step, site, planned);
    if (state.wasHit) this.#accompany(step, site);
    if (state.wasHit || !isUnusual || state.followUpsLeft === 0) return;
    state.burst++;
    if (state.burst > BURST_STEPS) return;
    state.wasHit = this.#followUp(step, site);
    if (state.wasHit) state.followUpsLeft--;
  }

  #accompany(step: Step, site: string): void {
    for (const next of this.#options.strategy.next ?? []) {
      if (next.when === "reconnect") this.#awaitReconnect(step);
      else if (next.when === "same-step") this.#hit(step, site, next.action);
    }
  }

  #awaitReconnect({ from, to, connection }: Step): void {
    if (connection === undefined) return;
    const { random } = this.#options;
    const stepsLeft = random.integer(1, pick(random, RECONNECT_STEPS));
    this.#reconnects.set(connection.isFromClient ? from : to, { port: connection.port, stepsLeft });
  }

  /** @returns true if the step is the chosen one of a reconnect, and was hit. */
  #cutReconnect(step: Step, site: string): boolean {
    const { strategy, random, limits } = this.#options;
    const client = step.connection?.isFromClient === true ? step.from : step.to;
    const awaited = this.#reconnects.get(client);
    if (awaited === undefined || (step.connection?.port ?? awaited.port) === awaited.port) return false;
    if (--awaited.stepsLeft > 0) return false;
    this.#reconnects.delete(client);
    const actions = strategy.actions.filter((action) => limits.allows(action, step));
    return actions.length > 0 && this.#hit(step, site, pick(random, actions));
  }

  /** @returns true if the step got the next fault of the chain. */
  #continue(step: Step, site: string): boolean {
    const [next] = this.#chain;
    const first = this.#firstHit;
    const last = this.#lastHit;
    if (next === undefined || first === undefined || last === undefined) return false;
    const { now } = this.#run.cluster.kernel;
    let downTime: Micros | undefined;
    if (next.when === "same-site") {
      downTime = Math.floor((first.until - START_UP - now) / 1_000) * 1_000;
      if (first.site !== site || first.from === step.from || downTime <= 0) return false;
    } else {
      const isDue = next.when === "fault-ended" ? now > last.until : step.from !== last.from;
      if (!isDue || step.from !== this.#findLastHolder()) return false;
    }
    if (!this.#hit(step, site, next.action, downTime)) return false;
    this.#chain.shift();
    return true;
  }

  #findLastHolder(): string | undefined {
    const leases = this.#run.readView(leasesView);
    return leases.all.findLast((lease) => lease.kind === "lock" && leases.isLock(lease))?.node;
  }

  #countStep(site: string, now: Micros): SiteState {
    const { strategy, random } = this.#options;
    let state = this.#sites.get(site);
    if (state === undefined) {
      const followUpsLeft = random.chance(strategy.followedSitesPpm) ? SITE_FOLLOW_UPS : 0;
      state = { count: 0, lastAt: now, burst: 0, wasHit: false, followUpsLeft };
      this.#sites.set(site, state);
    }
    if (now - state.lastAt > BURST) state.burst = 0;
    state.lastAt = now;
    state.count++;
    return state;
  }

  #followUp(step: Step, site: string): boolean {
    const { strategy, random, limits } = this.#options;
    if (this.#followUps >= strategy.followUpsMax || !random.chance(strategy.followUpPpm)) return false;
    const actions = strategy.actions.filter((action) => limits.allows(action, step));
    const last = this.hits.at(-1)?.action;
    const isRepeat = last !== undefined && actions.includes(last) && random.chance(CHANCES_PPM.repeatAction);
    if (actions.length === 0 || !this.#hit(step, site, isRepeat ? last : pick(random, actions))) return false;
    this.#followUps++;
    return true;
  }

  /** @param downTime  Replaces the time that is drawn for a process to stay down. */
  #hit(step: Step, site: string, action: SearchAction, downTime?: Micros): boolean {
    const { scenario, strategy, random, limits } = this.#options;
    const { now } = this.#run.cluster.kernel;
    const node = action.target === "callee" ? step.to : step.from;
    if (!limits.allows(action, step) || (action.takesOut && !this.#mayTakeOut(node, now))) return false;
    const nth = this.#log.findNth(site, step);
    const drawn = drawStrength(strategy, action, {
      random,
      now,
      isPlanned: this.hits.length === 0 || strategy.next?.some(isAtHolder) === true,
    });
    const lasts = downTime ?? drawn.lasts;
    const strength = downTime === undefined ? drawn.strength : { ...drawn.strength, down: formatDuration(downTime) };
    if (nth === undefined || lasts <= 0) return false;
    const fault = {
      id: this.#nameFault(action.kind),
      kind: action.kind,
      ...(needsNodeKey(action) ? { node: action.target } : {}),
      at: { [action.phase]: site, ...(nth === 1 ? {} : { nth }) },
      ...action.fields(strength, node, limits.findPermissions(node).group),
      optional: true,
    } as unknown as InjectedFault["fault"];
    const { schema } = scenario.catalog.faultKinds.of(fault as unknown as FaultSpec);
    this.#run.addFault(schema.parse(fault, { jitless: true }) as FaultSpec & InjectedFault["fault"]);
    if (action.takesOut) this.#outUntil.set(node, now + lasts);
    this.#firstHit ??= { site, from: step.from, until: now + lasts };
    this.#lastHit = { from: step.from, until: now + lasts };
    this.hits.push({ site, action, fault });
    return true;
  }

  /** A majority of a group goes on working, or else one node of two. */
  #mayTakeOut(node: string, now: Micros): boolean {
    const { cluster } = this.#run;
    const isOut = (id: string): boolean => cluster.node(id).state !== "up" || (this.#outUntil.get(id) ?? 0) > now;
    const { group } = this.#options.limits.findPermissions(node);
    return !isOut(node) && group.filter(isOut).length < Math.max(1, Math.floor((group.length - 1) / 2));
  }

  #nameFault(kind: string): string {
    let number = 1;
    while (this.#ids.has(`${kind}-${number}`)) number++;
    this.#ids.add(`${kind}-${number}`);
    return `${kind}-${number}`;
  }
}

/** False if the fault's other fields name its nodes, or if it acts on the caller by default. */
function needsNodeKey({ target, kind, program, isForReplica }: SearchAction): boolean {
  if (target === "callee") return isForReplica !== true;
  return target === "caller" && (kind === "partition" || program !== undefined);
}
