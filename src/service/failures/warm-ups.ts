// A load balancer sends nothing to a restarted process until its readiness check passes. Our clients connect to it directly, so an
// error from that time is part of the outage.
import type { Call, CallPhase } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { PROBE_NODE } from "../../trace/script-records.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import type { ReadySign } from "../../lab/checkers/facts.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { outagesView, type Outages } from "../outages/outages.ts";
import { faultLog, findCalmEnd, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";

/** The time from the start of a process until it is ready, or ends again. */
export interface WarmUp {
  readonly node: string;
  /** The faults that caused the restart. */
  readonly faults: readonly StartedFault[];
  readonly from: Micros;
  /** `Infinity` while it is unknown. */
  to: Micros;
}

export class WarmUps implements TraceListener {
  readonly triggers = ["state:process", "point:stdout", "point:stderr"];
  readonly #signs: ReadonlyMap<string, ReadySign>;
  readonly #outages: Outages;
  /** By node: the fault in whose outage its last process ended. */
  readonly #ends = new Map<string, StartedFault | undefined>();
  readonly #faults: readonly StartedFault[];
  /** The longest warm-up of each node that has ended. */
  readonly #longest = new Map<string, Micros>();
  readonly #byServer = new Map<string, WarmUp>();
  readonly #byCaller = new Map<string, WarmUp>();

  constructor(views: Views) {
    this.#signs = views.run.stack?.readySigns ?? new Map();
    this.#outages = views.of(outagesView);
    this.#faults = views.of(faultLog).effective;
    views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    const sign = this.#signs.get(node);
    if (sign === undefined) return;
    if (record.kind === "point") {
      const isOpen = this.#byServer.get(node)?.to === Infinity;
      if (isOpen && "isLine" in sign && sign.isLine(textOf(record.fields["text"]))) this.#end(node, time);
    } else if (isProcessRecord(record) && isStart(record)) {
      const fault = this.#ends.get(node);
      const faults = fault === undefined ? [] : [fault];
      const to = "after" in sign ? time + sign.after : Infinity;
      this.#byServer.set(node, { node, faults, from: time, to });
    } else if (isProcessRecord(record) && record.value === "down") {
      this.#ends.set(node, this.#outages.listFaults(node, time)[0]);
      this.#end(node, time);
    }
  }

  /** The warm-up after a fault that the last request of a client has met, unless that request succeeded. */
  findMet(client: string): WarmUp | undefined {
    const warmUp = this.#byCaller.get(client);
    return warmUp?.faults.length === 0 ? undefined : warmUp;
  }

  /** True for a warm-up without an end that has by this time taken longer, free of faults, than any other of its node. */
  isOverdue({ node, from, to }: WarmUp, time: Micros): boolean {
    const ended = this.#faults.filter((fault) => fault.to < Infinity);
    return to === Infinity && time > findCalmEnd(ended, from, this.#longest.get(node) ?? 0);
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
    if (warmUp === undefined || warmUp.to <= time) return;
    warmUp.to = time;
    this.#longest.set(node, Math.max(this.#longest.get(node) ?? 0, time - warmUp.from));
  }
}

export const warmUpsView = defineView((views) => new WarmUps(views));
