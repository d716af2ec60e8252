import type { TraceListener } from "../../../trace/listeners.ts";
import { isOwnEnd, isProcessRecord } from "../../../trace/process-ends.ts";
import type { Micros, RecordId, TraceRecord } from "../../../trace/record.ts";
import { defineView, type Views } from "../views/views.ts";
import { causesView, WAIT_MIN } from "./causes.ts";
import { damageView, toCause, type Cause } from "./damage.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";
import { peersView } from "./peers.ts";
import { SUCCESSES_KEPT } from "./routes.ts";
import { tasksView, type Exchange } from "./tasks.ts";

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
  readonly #explained = new Set<RecordId>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#calls = views.of(causesView).calls;
    this.#peers = views.of(peersView);
    this.#tasks = views.of(tasksView);
    this.#damage = views.of(damageView);
  }

  on(record: TraceRecord): void {
    if (!isProcessRecord(record) || !isOwnEnd(record) || this.#faults.length === 0) return;
    const { node, time, id } = record;
    const causes = this.#explain(node, time).filter(
      ({ fault, until }) => fault.hasTouched && until + AFTERMATH >= time,
    );
    if (causes.length > 0) this.#explained.add(id);
    this.#damage.addOutage(node, [...new Set(causes.map(({ fault }) => fault))]);
  }

  hasCause({ id }: TraceRecord): boolean {
    return this.#explained.has(id);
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
    return [...causes, ...breaks.flatMap((one) => one.causes), ...near.map((fault) => toCause(fault, now))];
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
