// A load balancer sends nothing to a restarted process until its readiness check passes. Our clients connect to it directly, so an
// error from that time is part of the outage.
import { matchesLine } from "../../../sim/node/loader/observe.ts";
import type { Call, CallPhase } from "../../../trace/calls/call.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { PROBE_NODE } from "../../../trace/script-records.ts";
import { callsView } from "../calls/calls-view.ts";
import type { ReadySign } from "../facts.ts";
import { textOf } from "../views/fields.ts";
import { defineView, type Views } from "../views/views.ts";
import { damageView, type Damage } from "./damage.ts";
import type { StartedFault } from "./fault-log.ts";

/** The time from a restart until the process is ready, or ends again. */
export interface WarmUp {
  readonly node: string;
  /** Those that caused the restart. */
  readonly faults: readonly StartedFault[];
  /** `Infinity` while it is unknown. */
  to: Micros;
}

export class WarmUps implements TraceListener {
  readonly triggers = ["state:process", "point:stdout", "point:stderr"];
  readonly #signs: ReadonlyMap<string, ReadySign>;
  readonly #damage: Damage;
  readonly #byServer = new Map<string, WarmUp>();
  readonly #byCaller = new Map<string, WarmUp>();

  constructor(views: Views) {
    this.#signs = views.run.stack?.readySigns ?? new Map();
    this.#damage = views.of(damageView);
    views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    const sign = this.#signs.get(node);
    if (sign === undefined) return;
    if (record.kind === "point") {
      const isOpen = this.#byServer.get(node)?.to === Infinity;
      if (isOpen && "line" in sign && matchesLine(sign.line, textOf(record.fields["text"]))) this.#end(node, time);
    } else if (isProcessRecord(record) && isStart(record)) {
      const outages = this.#damage.findOnNode(node, time).filter(({ hitAt }) => hitAt === time);
      const faults = outages.flatMap(({ causes }) => causes.map(({ fault }) => fault));
      const to = "after" in sign ? time + sign.after : Infinity;
      if (faults.length > 0) this.#byServer.set(node, { node, faults, to });
    } else if (isProcessRecord(record) && record.value === "down") this.#end(node, time);
  }

  /** The warm-up that the last request of a client has met, unless that request succeeded. */
  findMet(client: string): WarmUp | undefined {
    return this.#byCaller.get(client);
  }

  #onCall({ from, to, received, answered }: Call, phase: CallPhase): void {
    const warmUp = this.#byServer.get(to);
    if (phase === "sent") this.#byCaller.delete(from);
    else if (phase === "received" && warmUp !== undefined && (received?.time ?? Infinity) < warmUp.to)
      this.#byCaller.set(from, warmUp);
    else if (phase === "answered" && answered?.outcome === "ok") {
      this.#byCaller.delete(from);
      if (from === PROBE_NODE) this.#end(to, answered.time);
    }
  }

  #end(node: string, time: Micros): void {
    const warmUp = this.#byServer.get(node);
    if (warmUp !== undefined) warmUp.to = Math.min(warmUp.to, time);
  }
}

export const warmUpsView = defineView((views) => new WarmUps(views));
