import type { TraceListener } from "../../../trace/listeners.ts";
import { isOwnEnd, isProcessRecord } from "../../../trace/process-ends.ts";
import type { Micros, RecordId, TraceRecord } from "../../../trace/record.ts";
import { defineView, type Views } from "../views/views.ts";
import { breakerOutagesView } from "./breaker-outages.ts";
import { causesView, WAIT_MIN } from "./causes.ts";
import { damageView, listCauses, toCause, type Cause } from "./damage.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";
import { peersView } from "./peers.ts";
import { SUCCESSES_KEPT } from "./routes.ts";
import { findEnd, tasksView, type Exchange } from "./tasks.ts";
import { retransmissionsView } from "./retransmissions.ts";

/** Time after a fault in which the end of a process may still be its effect: time limits run out late. */
const AFTERMATH: Micros = 30_000_000;

/** Decides whether a fault caused a process to end by itself. Everything that the process did counts as one request. */
export class Exits implements TraceListener {
  readonly triggers = ["state:process"];
  readonly #faults: readonly StartedFault[];
  readonly #calls;
  readonly #peers;
  readonly #tasks;
  readonly #damage;
  readonly #breakers;
  readonly #retransmissions;
  readonly #scripts: ReadonlySet<string>;
  readonly #causes = new Map<RecordId, StartedFault>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#calls = views.of(causesView).calls;
    this.#peers = views.of(peersView);
    this.#tasks = views.of(tasksView);
    this.#damage = views.of(damageView);
    this.#breakers = views.of(breakerOutagesView);
    this.#retransmissions = views.of(retransmissionsView);
    this.#scripts = new Set(views.run.stack?.scripts);
  }

  on(record: TraceRecord): void {
    if (!isProcessRecord(record) || !isOwnEnd(record) || this.#faults.length === 0) return;
    const { node, time, id } = record;
    const all = this.#scripts.has(node) ? this.#explainScript(node, time) : this.#explain(node, time);
    const causes = all.filter(
      (cause) => cause.fault.hasTouched && this.#retransmissions.prolong(cause) + AFTERMATH >= time,
    );
    if (causes[0] !== undefined) this.#causes.set(id, causes[0].fault);
    this.#damage.addOutage(node, [...new Set(causes.map(({ fault }) => fault))]);
  }

  /** A fault that caused this end of a process. */
  findCause({ id }: TraceRecord): StartedFault | undefined {
    return this.#causes.get(id);
  }

  /**
   * A script checks the system, so its error is a finding unless it gave up. It gave up only if a fault broke one of its calls, and
   * no call succeeded after that.
   */
  #explainScript(node: string, now: Micros): Cause[] {
    const recent = this.#tasks.listRecent(node, now - AFTERMATH);
    const successes = recent.filter((exchange) => this.#isSuccess(exchange));
    const succeededAt = Math.max(-Infinity, ...successes.map(({ repliedAt = 0 }) => repliedAt));
    const lastBegunAt = Math.max(-Infinity, ...successes.map(({ begunAt }) => begunAt));
    // The end of a connection is an error even after its answer has begun, or while it is idle.
    const isCutNow = recent.some(({ cutAt }) => cutAt === now);
    if (succeededAt === now && !isCutNow) return [];
    const exchanges = recent.filter((exchange) => {
      const end = findEnd(exchange);
      // Without an end, a call may belong to a concurrent task that has just timed out. An old one was abandoned long ago.
      if (end === undefined) return exchange.begunAt >= Math.min(lastBegunAt, now - AFTERMATH);
      return end >= succeededAt && !successes.includes(exchange);
    });
    const work = { node, begunAt: exchanges[0]?.begunAt ?? now, exchanges, isImpatient: true, hasTimer: true };
    const { causes, conflict } = this.#calls.explainWork(work, now);
    if (conflict !== undefined && (conflict.returned?.time ?? now) >= now - WAIT_MIN) return [];
    return [...causes, ...this.#explainWithoutCall(node, now, lastBegunAt)];
  }

  /** True for an answer that shows a working server. Tidying up after an error is no success. */
  #isSuccess({ call }: Exchange): boolean {
    if (call?.returned === undefined || call.answered?.outcome === "failed") return false;
    const { isHandshake, control } = call.request;
    if (isHandshake === true || control === "rollback") return false;
    return (this.#calls.answers.get(call)?.causes.length ?? 0) === 0;
  }

  /**
   * The records show no call for a body that was cut, a look-up that failed, an open breaker, or a connection that broke while it was idle.
   *
   * @param since  The start of the last call that succeeded.
   */
  #explainWithoutCall(node: string, now: Micros, since: Micros): Cause[] {
    const servers = [...this.#peers.listServers(node), ...this.#damage.listCutPeers(node)];
    const breaks = servers.flatMap((server) => this.#damage.findOnLink(node, server, now));
    const later = breaks.flatMap(({ causes }) => causes).filter(({ fault }) => fault.touchedAt >= since);
    const near = listCauses(
      this.#faults,
      now,
      (fault) => fault.to >= since && (fault.isOnNode(node) || (servers.length === 0 && fault.isOnLink(node, node))),
    );
    return [...later, ...near, ...this.#breakers.explain(node, since)];
  }

  #explain(node: string, now: Micros): Cause[] {
    const recent = this.#tasks.listRecent(node, now - AFTERMATH);
    const servers = [...this.#peers.listServers(node)];
    const mendedAt = new Map(servers.map((server) => [server, findRecovery(recent, server)]));
    const exchanges = recent.filter(({ to, begunAt }) => begunAt >= (mendedAt.get(to) ?? 0));
    const work = { node, begunAt: exchanges[0]?.begunAt ?? now, exchanges, isImpatient: true, hasTimer: true };
    const { causes, conflict } = this.#calls.explainWork(work, now);
    if (conflict !== undefined && (conflict.returned?.time ?? now) >= now - WAIT_MIN) return [];
    const breaks = [...servers, ...this.#damage.listCutPeers(node)].flatMap((peer) =>
      this.#damage.findOnLink(node, peer, now).filter(({ hitAt }) => hitAt >= (mendedAt.get(peer) ?? 0)),
    );
    // A stall or a clock may have cost it a lease. Datagrams and failed look-ups are no calls.
    const near = this.#faults.filter(
      (fault) =>
        fault.isOnNode(node) ||
        (fault.isOfClocks && servers.some((server) => fault.isOnNode(server))) ||
        (servers.length === 0 && fault.isOnLink(node, node)),
    );
    const refusals = this.#breakers.explain(node, now - AFTERMATH);
    return [
      ...causes,
      ...refusals,
      ...breaks.flatMap((one) => one.causes),
      ...near.map((fault) => toCause(fault, now)),
    ];
  }
}

/** Returns the time since which calls to a server have shown that it works. */
function findRecovery(exchanges: readonly Exchange[], server: string): Micros {
  const successes = exchanges.filter(
    ({ to, call }) =>
      to === server &&
      call?.returned !== undefined &&
      call.answered?.outcome === "ok" &&
      call.request.isHandshake !== true,
  );
  const first = successes.at(-SUCCESSES_KEPT)?.begunAt ?? -Infinity;
  // Other calls may have overtaken one that is still open, or that it has just given up.
  const open = exchanges.findLast(
    ({ to, repliedAt, call }) =>
      to === server && repliedAt === undefined && call !== undefined && (call.lost?.time ?? Infinity) >= first,
  );
  return Math.min(first, open?.begunAt ?? first);
}

export const exitsView = defineView((views) => new Exits(views));
