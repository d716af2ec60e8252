// Decides whether a fault caused a failed request. It did if it broke something that the request needed: its connection, its
// process, a call that failed or that its caller gave up. A delay that ended in an answer is no cause, and a conflict has none.
//
// Where the records cannot show what a request needed, as in an unknown protocol, every fault on its way counts.

import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros } from "../../../trace/record.ts";
import { findGroup } from "../calls/calls-view.ts";
import type { RunFacts } from "../facts.ts";
import { topologyView } from "../views/topology-view.ts";
import { defineView, type Views } from "../views/views.ts";
import { backlogsView } from "./backlogs.ts";
import { breakerOutagesView } from "./breaker-outages.ts";
import { CallCauses, UNEXPLAINED, type Explanation } from "./call-causes.ts";
import { damageView, isBreaking, listCauses, mergeCauses, toCause, type Break, type Cause } from "./damage.ts";
import { BACKLOG, explainsWait, measureStall } from "./delays.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";
import { peersView } from "./peers.ts";
import { findLookUpWait } from "./retransmissions.ts";
import { nameLink, Routes, type Route } from "./routes.ts";
import { findEnd, tasksView, type Exchange, type Task } from "./tasks.ts";

/** A request that fails after a shorter silence did not wait for a pool or a lock. */
export const WAIT_MIN: Micros = 100_000;
/** Share of a wait that the small delays of other calls must add up to. */
const QUEUE_SHARE_MIN = 0.5;

export class Causes implements TraceListener {
  readonly triggers = [];
  readonly calls: CallCauses;
  readonly #run: RunFacts;
  readonly #faults;
  readonly #peers;
  readonly #topology;
  readonly #tasks;
  readonly #damage;
  readonly #breakers;
  readonly #backlogs;
  readonly #routes: Routes;
  /** Start of the last success of each operation, at nodes that faults have hit. */
  readonly #successes = new Map<string, Micros>();

  constructor(views: Views) {
    this.#run = views.run;
    this.#faults = views.of(faultLog);
    this.#peers = views.of(peersView);
    this.#topology = views.of(topologyView);
    this.#damage = views.of(damageView);
    this.#breakers = views.of(breakerOutagesView);
    this.#backlogs = views.of(backlogsView);
    this.#routes = new Routes(views.run);
    this.calls = new CallCauses(views, (task, now) => this.#explainTask(task, now));
    this.#tasks = views.of(tasksView);
    this.#tasks.listener = { onAnswer: (task) => this.#onAnswer(task), onEnd: (one, now) => this.#onEnd(one, now) };
  }

  on(): void {
    // The view of tasks delivers answers and ends.
  }

  /** Explains the failure of a request of a client that makes one at a time. */
  explainRequest(client: string, begunAt: Micros, now: Micros): Explanation {
    const { effective } = this.#faults;
    const exchanges = this.#tasks.listRecent(client, begunAt).filter((one) => one.begunAt >= begunAt);
    const last = exchanges.at(-1);
    if (last === undefined) return { causes: listCauses(effective, now, (fault) => fault.isOnLink(client, client)) };
    const { call, to } = last;
    if (call?.returned === undefined) {
      const causes = exchanges.flatMap((one) =>
        one === last || !one.repliedAt ? this.calls.explainSilence(one, now) : [],
      );
      // After redirects, their delays have used up a part of the time.
      const delays = exchanges.flatMap((one) => this.calls.measureDelays(one, now));
      if (explainsWait(delays, now - begunAt)) causes.push(...delays.map(({ fault }) => toCause(fault, now)));
      return { causes };
    }
    if (call.answered?.outcome === "failed") return this.calls.answers.get(call) ?? UNEXPLAINED;
    // Its body was cut or stalled, which no call shows.
    return { causes: listCauses(effective, now, (fault) => this.#peers.isOnWay(client, to, fault)) };
  }

  /** Returns the start of a client's last request, if that has just got a 5xx or no answer. */
  findFailedRequest(client: string, now: Micros): Micros | undefined {
    const last = this.#tasks.listRecent(client, now).at(-1);
    const hasFailed = last?.call?.returned === undefined || last.call.answered?.outcome === "failed";
    return hasFailed ? last?.begunAt : undefined;
  }

  #onAnswer(task: Task): void {
    const { node, call, begunAt } = task;
    const { outcome, time = begunAt } = call.answered ?? {};
    const { started, effective } = this.#faults;
    if (outcome !== "ok" && started.length > 0) this.calls.answers.set(call, this.#explainAnswer(task, time));
    if (outcome === "failed") return;
    if (this.#peers.listServers(node).size > 0) this.#routes.learn(task);
    if (outcome === "ok" && effective.some((fault) => isBreaking(fault) && fault.isOnNode(node)))
      this.#successes.set(`${node} ${call.request.operation}`, begunAt);
  }

  #onEnd(exchange: Exchange, now: Micros): void {
    const { call } = exchange;
    if (call === undefined || this.#faults.started.length === 0) return;
    const causes =
      call.returned === undefined ? this.calls.explainSilence(exchange, now) : this.calls.answers.get(call)?.causes;
    if (causes === undefined || causes.length === 0) return;
    for (const key of [nameLink(exchange), `${nameLink(exchange)} ${call.request.kind}`])
      this.#damage.addFailure(key, now, causes);
  }

  #explainAnswer(task: Task, now: Micros): Explanation {
    const { node, call, exchanges } = task;
    const { outcome, isConflict, isTimeout = false } = call.answered ?? {};
    const { started, effective } = this.#faults;
    // A server may choose its error at the arrival, and answer after the fault.
    const arrivedAt = call.received?.time ?? now;
    const injected = effective.filter(
      (fault) =>
        fault.facts?.family === "services" && isBreaking(fault) && fault.to > arrivedAt && fault.isOnNode(node),
    );
    if (injected.length > 0) return { causes: injected.map((fault) => ({ fault, until: now })) };
    if (isConflict === true) return { causes: [], conflict: call };
    if (outcome === "rejected" && !isTimeout) return this.#explainCalls(task, now, this.#routes.find(task));
    const own = this.#explainTask(task, now);
    if (own.conflict !== undefined) return own;
    // A name may show that it leads astray only at the next look-up, so such a fault needs no effect yet.
    const astray = listCauses(started, now, (fault) => fault.harm === "misleads" && fault.isOnLink(call.from, node));
    // A store reaches a time limit while it waits for one of its callers.
    const callers = isTimeout && exchanges.length === 0 ? this.#peers.listCallers(node) : [];
    const late = listCauses(effective, now, (fault) => callers.some((one) => this.#peers.isBehind(one, fault)));
    return { causes: mergeCauses([...own.causes, ...astray, ...late]) };
  }

  #explainCalls(task: Task, now: Micros, route: Route | undefined): ReturnType<CallCauses["explainWork"]> {
    const isImpatient = task.hasAdopted || !task.isOver;
    return this.calls.explainWork({ ...task, isImpatient, handledConflicts: route?.handledConflicts }, now);
  }

  /** Explains a request that a server failed, or has not answered yet. */
  #explainTask(task: Task, now: Micros): Explanation {
    const { node, call, exchanges } = task;
    const route = this.#routes.find(task);
    const { causes, conflict, failedAt } = this.#explainCalls(task, now, route);
    if (conflict !== undefined) return { causes, conflict };
    const { isUnavailable = false } = call.answered ?? {};
    // A route that has never succeeded may need any server of its node.
    const servers = [...this.#peers.listServers(node)].filter(
      (one) => route?.servers.has(findGroup(this.#run, one)) !== false || exchanges.some(({ to }) => to === one),
    );
    const succeededAt = this.#successes.get(`${node} ${call.request.operation}`) ?? -Infinity;
    const breaks = [
      ...this.#damage.findOnNode(node, now).filter(({ hitAt }) => isUnavailable || hitAt > succeededAt),
      ...servers.flatMap((server) => this.#findUnmended(task, server, now, route)),
    ].filter(({ hitAt }) => hitAt >= failedAt);
    const declined = isUnavailable && exchanges.length === 0 ? this.#explainRefusal(node, now) : [];
    const waited = this.#explainWait(task, servers, now);
    const ofCluster = this.#explainByCluster(task, now);
    return {
      causes: mergeCauses([
        ...causes,
        ...breaks.flatMap((one) => one.causes),
        ...declined,
        ...waited,
        ...ofCluster,
        ...this.#explainUnseen(task, now, route),
      ]),
    };
  }

  /** Explains a request by what none of its own calls shows: a breaker, a queue, a look-up, or a call in the events of another request. */
  #explainUnseen(task: Task, now: Micros, route: Route | undefined): Cause[] {
    const { node, begunAt, isOver, hasAdopted, exchanges } = task;
    const isCutOff = (fault: StartedFault): boolean =>
      route?.servers.size !== 0 && fault.isolates(node) && fault.measureOverlap(begunAt, now) >= 0;
    const others = (hasAdopted ? this.#tasks.listRecent(node, begunAt) : []).filter(
      (one) =>
        one.begunAt >= begunAt && !exchanges.includes(one) && route?.kinds.has(one.call?.request.kind ?? "") !== false,
    );
    const unanswered = others.filter(({ repliedAt, call }) => repliedAt === undefined && call?.lost !== undefined);
    return [
      ...(isOver ? this.#breakers.explain(node, begunAt) : this.#backlogs.explain(task, now)),
      ...listCauses(this.#faults.effective, now, isCutOff),
      ...(isOver ? [...exchanges, ...others] : []).flatMap((one) => this.calls.explainLostLock(one)),
      ...others.flatMap((one) => this.calls.explainLateGrant(one, now)),
      ...unanswered.flatMap((one) => this.calls.explainSilence(one, findEnd(one) ?? now)),
    ];
  }

  /**
   * A member may decline a request, or let it wait, during any trouble among its peers. No call shows that a leader waits for its
   * majority, since the peer may have opened the connection. A clock counts too, since it can end a lease.
   */
  #explainByCluster({ node, call, begunAt }: Task, now: Micros): Cause[] {
    if (call.answered?.isUnavailable !== true && now - begunAt < WAIT_MIN) return [];
    const peers = this.#topology.listPeers(node);
    const members = peers.length === 0 ? [] : [node, ...peers];
    const isInCluster = (fault: StartedFault): boolean =>
      members.some(
        (one) => fault.isOnNode(one) || members.some((other) => other !== one && fault.isOnLink(one, other)),
      );
    return this.#faults.effective
      .filter((fault) => !fault.isMild && isInCluster(fault))
      .map((fault) => toCause(fault, now));
  }

  /** Damage on the way to a server, unless a later call shows that the way works again. */
  #findUnmended({ node, exchanges }: Task, server: string, now: Micros, route: Route | undefined): Break[] {
    const link = nameLink({ from: node, to: server });
    const own = exchanges.filter(({ to, call }) => to === server && call?.returned !== undefined);
    const usedAt = own.findLast(({ call }) => call?.request.isHandshake !== true)?.repliedAt ?? -Infinity;
    const ofLink = this.#damage.findOnLink(node, server, now).filter(({ hitAt }) => hitAt >= usedAt);
    // A circuit breaker may guard one kind of call.
    const ofKinds = [...(route?.kinds ?? [])]
      .filter((kind) => !own.some(({ call }) => call?.request.kind === kind))
      .flatMap((kind) => this.#damage.findFailures(`${link} ${kind}`))
      .filter(({ count = 0 }) => count > 1);
    return [...ofLink, ...ofKinds].filter(
      ({ hitAt, count }) => hitAt > (route?.findRecovery(link, count) ?? -Infinity),
    );
  }

  /** A server that declines a request at once may know of any trouble from its background work, such as the loss of its leader. */
  #explainRefusal(node: string, now: Micros): Cause[] {
    const members = this.#topology.listGroupPeers(node).filter((one) => this.#peers.listServers(one).has(node));
    const peers = new Set([...this.#peers.listServers(node), ...members, ...this.#damage.listCutPeers(node)]);
    const breaks = [...peers].flatMap((peer) => this.#damage.findOnLink(node, peer, now));
    const own = listCauses(this.#faults.effective, now, (fault) => fault.isOnNode(node));
    return [...breaks.flatMap(({ causes }) => causes), ...own];
  }

  /** Explains that a request failed after a silence, as when a pool has no free connection. */
  #explainWait({ node, begunAt, exchanges }: Task, servers: readonly string[], now: Micros): Cause[] {
    const since = exchanges.reduce((latest, { repliedAt = 0 }) => Math.max(latest, repliedAt), begunAt);
    const wait = now - since;
    if (wait < WAIT_MIN) return [];
    const { effective } = this.#faults;
    const others = this.#tasks
      .listRecent(node, since - BACKLOG)
      .filter((one) => servers.includes(one.to) && !exchanges.includes(one));
    const concurrent = others
      .filter(({ repliedAt, call }) => (repliedAt ?? call?.lost?.time ?? now) >= since + wait / 2)
      .map((one) => this.calls.measureDelays(one, now));
    const isQueued = exchanges.length === 0 && concurrent.length > 0;
    const stalls = isQueued ? others.map((one) => this.calls.measureDelays(one, now)) : concurrent;
    // The body of an answer may have stalled after its head.
    const isAfterCall = (fault: StartedFault): boolean =>
      exchanges.some((one) => fault.from >= one.begunAt && this.#peers.isOnWay(node, one.to, fault));
    const ofBodies = effective
      .filter(isAfterCall)
      .map((fault) => [{ fault, length: fault.measureOverlap(since, now) }]);
    // A look-up that a fault holds up keeps its thread, and those after the fault wait for that.
    const ofLookUps = effective.map((fault) => {
      const held = findLookUpWait(fault, node);
      return held === 0 ? [] : [{ fault, length: Math.min(now, fault.to + held) - Math.max(since, fault.from) }];
    });
    const candidates = [...stalls, ...ofBodies, ...ofLookUps, measureStall(effective, node, since, now)];
    const delays = candidates.filter((one) => explainsWait(one, wait)).flat();
    if (explainsWait(concurrent.flat(), wait, QUEUE_SHARE_MIN)) delays.push(...concurrent.flat());
    return delays.map(({ fault }) => toCause(fault, now));
  }
}

export const causesView = defineView((views) => new Causes(views));
