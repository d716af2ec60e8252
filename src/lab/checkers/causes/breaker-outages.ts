// The time for which a circuit breaker prolongs a fault. One that a fault has opened refuses calls until its recovery timeout is over,
// however short the fault was. If its probe then fails without a fault, its further refusals have no cause.
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { callsView } from "../calls/calls-view.ts";
import { intOf, textOf } from "../views/fields.ts";
import { defineView, type Views } from "../views/views.ts";
import { isBreaking, type Cause } from "./damage.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";
import { peersView } from "./peers.ts";
import { retransmissionsView } from "./retransmissions.ts";

/** The time limit of a call, for a breaker that announces none. */
const CALL_TIMEOUT: Micros = 5_000_000;

interface Breaker {
  readonly recoveryTimeout: Micros;
  readonly callTimeout: Micros;
  /** The faults that opened it. */
  faults: readonly StartedFault[];
  /** The end of its recovery timeout, or of its last probe. */
  refusesUntil: Micros;
}

class BreakerOutages implements TraceListener {
  readonly triggers = [
    "point:breaker.config",
    "point:breaker.call",
    "point:breaker.refuse",
    "state:breaker",
    "state:breaker>*",
  ];
  readonly #faults;
  readonly #peers;
  readonly #retransmissions;
  /** By node and name. */
  readonly #breakers = new Map<string, Breaker>();
  /** By node: the causes of its last refusal that had any. */
  readonly #refusals = new Map<string, readonly Cause[]>();
  /** By node: the last time that a server ended the connection of one of its calls. */
  readonly #cuts = new Map<string, Micros>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#peers = views.of(peersView);
    this.#retransmissions = views.of(retransmissionsView);
    views.of(callsView).listen(({ from, lost }, phase) => {
      if (phase === "lost" && lost?.by === "server") this.#cuts.set(from, lost.time);
    });
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state" && record.kind !== "point") return;
    const { node, time, fields } = record;
    const key = `${node} ${record.kind === "state" ? record.key.slice("breaker>".length) : textOf(fields["name"])}`;
    const event = record.kind === "state" ? record.value : record.name;
    if (event === "breaker.config") {
      const callTimeout = Math.max(0, intOf(fields["callTimeoutMs"])) * 1_000 || CALL_TIMEOUT;
      const recoveryTimeout = intOf(fields["recoveryTimeoutMs"]) * 1_000;
      this.#breakers.set(key, { recoveryTimeout, callTimeout, faults: [], refusesUntil: 0 });
    }
    const breaker = this.#breakers.get(key);
    if (breaker === undefined) return;
    if (event === "open") {
      breaker.faults = this.#listFaults(node, time - breaker.callTimeout);
      breaker.refusesUntil = time + breaker.recoveryTimeout + breaker.callTimeout;
    } else if (event === "closed") breaker.faults = [];
    else if (event === "breaker.call")
      breaker.refusesUntil = Math.max(breaker.refusesUntil, time + breaker.callTimeout);
    else if (event === "breaker.refuse" && time <= breaker.refusesUntil && breaker.faults.length > 0)
      this.#refusals.set(
        node,
        breaker.faults.map((fault) => ({ fault, until: time })),
      );
  }

  /** The faults because of which a breaker of this node has refused a call since that time. */
  explain(node: string, since: Micros): Cause[] {
    return (this.#refusals.get(node) ?? []).filter(({ until }) => until >= since);
  }

  /** True if {@link explain} has a cause for this node, or for a server that it calls directly or through others. */
  hasRefusedBehind(node: string, since: Micros): boolean {
    const reached = new Set([node]);
    for (const caller of reached) for (const server of this.#peers.listServers(caller)) reached.add(server);
    return [...reached].some((one) => this.explain(one, since).length > 0);
  }

  /** The faults that may have made a call of this node fail since that time. */
  #listFaults(node: string, since: Micros): StartedFault[] {
    // A connection that broke while it was idle fails at its next use.
    const wasCut = (this.#cuts.get(node) ?? -Infinity) >= since;
    return this.#faults.filter(
      (fault) =>
        !fault.isOfClocks &&
        !fault.isMild &&
        this.#peers.isBehind(node, fault) &&
        (this.#retransmissions.findRecovery(fault) >= since || (wasCut && isBreaking(fault))),
    );
  }
}

export const breakerOutagesView = defineView((views) => new BreakerOutages(views));
