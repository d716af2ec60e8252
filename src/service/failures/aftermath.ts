// When the time limits begin that a scenario states: `settle`, and that of a named `recovers`. No other deadline reads this.
//
// A fault goes on acting after its end in ways that a program cannot shorten. TCP waits before it tries again. A breaker that the fault
// has opened waits for its recovery timeout. A connection that broke while idle fails at its next use. Held requests are served first.
import { nameConnection, type Call } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../trace/record.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { handlersView, PROMPT } from "../calls/handlers-view.ts";
import { intOf, textOf } from "../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { retransmissionsView, type Retransmissions } from "../../lab/checkers/faults/retransmissions.ts";

/** The time limit of a call, for a breaker that announces none. */
const CALL_TIMEOUT: Micros = 5_000_000;

interface Breaker {
  readonly recoveryTimeout: Micros;
  readonly callTimeout: Micros;
  /** The faults that may have opened it, and the end of its first probe. */
  opening?: { readonly faults: readonly StartedFault[]; readonly until: Micros };
}

export class Aftermath implements TraceListener {
  readonly triggers = [
    "point:breaker.config",
    "point:breaker.refuse",
    "state:breaker",
    "state:breaker>*",
    "sent:tcp.connect",
  ];
  readonly #faults: readonly StartedFault[];
  readonly #retransmissions: Retransmissions;
  /** By node and name. */
  readonly #breakers = new Map<string, Breaker>();
  readonly #connectedAt = new Map<string, Micros>();
  readonly #lastEffects = new Map<StartedFault, Micros>();
  readonly #lastRefusals = new Map<StartedFault, Micros>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#retransmissions = views.of(retransmissionsView);
    views.of(callsView).listen((call, phase) => phase === "lost" && this.#onLost(call));
    views.of(handlersView).onEnd.push(({ begin }, time, hasDied) => {
      for (const fault of this.#faults)
        if (!hasDied && fault.harm === "delays" && begin.time <= fault.to + PROMPT) this.#lastEffects.set(fault, time);
    });
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" || record.kind === "point") this.#onBreaker(record);
    if (record.kind !== "sent") return;
    const { sport: port } = record.message as unknown as { readonly sport: number };
    this.#connectedAt.set(nameConnection({ from: record.node, port, to: record.to }), record.time);
  }

  /** The last time so far at which a fault has acted in any of these ways. */
  findEnd(fault: StartedFault): Micros {
    return Math.max(this.#findLastEffect(fault), this.findLastRefusal(fault));
  }

  /** The last time at which a breaker that this fault had opened refused a call; −1 for none. */
  findLastRefusal(fault: StartedFault): Micros {
    return this.#lastRefusals.get(fault) ?? -1;
  }

  #findLastEffect(fault: StartedFault): Micros {
    return Math.max(this.#retransmissions.findRecovery(fault), this.#lastEffects.get(fault) ?? -1);
  }

  #onLost(call: Call): void {
    const connectedAt = this.#connectedAt.get(nameConnection(call)) ?? Infinity;
    for (const fault of this.#faults)
      if (fault.isDestructive && connectedAt <= fault.to) this.#lastEffects.set(fault, call.lost?.time ?? -1);
  }

  #onBreaker(record: StateRecord | PointRecord): void {
    const { node, time, fields } = record;
    const key = `${node} ${record.kind === "state" ? record.key.slice("breaker>".length) : textOf(fields["name"])}`;
    const event = record.kind === "state" ? record.value : record.name;
    const breaker = this.#breakers.get(key);
    if (event === "breaker.config") {
      const callTimeout = Math.max(0, intOf(fields["callTimeoutMs"])) * 1_000 || CALL_TIMEOUT;
      this.#breakers.set(key, { recoveryTimeout: intOf(fields["recoveryTimeoutMs"]) * 1_000, callTimeout });
    } else if (event === "open" && breaker !== undefined) {
      const faults = this.#faults.filter((fault) => this.#findLastEffect(fault) >= time - breaker.callTimeout);
      breaker.opening = { faults, until: time + breaker.recoveryTimeout + breaker.callTimeout };
    } else if (event === "breaker.refuse" && breaker?.opening !== undefined && time <= breaker.opening.until) {
      for (const fault of breaker.opening.faults) this.#lastRefusals.set(fault, time);
    }
  }
}

export const aftermathView = defineView((views) => new Aftermath(views));
