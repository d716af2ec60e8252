// Conflicts in stores, such as deadlocks and duplicate keys. The same overlap happens without faults, so a service must handle them,
// also during an outage.
import type { Call, CallPhase } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { contactsView, type Contacts } from "./contacts.ts";

export class Conflicts implements TraceListener {
  readonly triggers = [];
  /** The kinds of all calls that have had one. */
  readonly kinds = new Set<string>();
  readonly #faults: readonly StartedFault[];
  readonly #contacts: Contacts;
  /** By node: its last conflict, and the time at which that or its rollback returned. */
  readonly #latest = new Map<string, { readonly call: Call; time: Micros }>();
  /** The error answers that followed one. Each passes it on to its caller. */
  readonly #errors = new WeakMap<Call, Call>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).effective;
    this.#contacts = views.of(contactsView);
    views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on(): void {
    // The tracker delivers the calls.
  }

  /**
   * The conflict behind an error that a node has now: one that has just arrived, or else the only thing that has gone wrong since the
   * failed work began. Another task may have handled a conflict while this one failed for the outage.
   */
  findBehind(node: string, { begunAt, now }: { readonly begunAt: Micros; readonly now: Micros }): Call | undefined {
    const latest = this.#latest.get(node);
    if (latest === undefined || latest.time < begunAt) return undefined;
    return latest.time === now || !this.#contacts.of(node).hasTrouble(begunAt) ? latest.call : undefined;
  }

  #onCall(call: Call, phase: CallPhase): void {
    const { from, to, port, request, received = call.sent, answered, returned } = call;
    if (phase === "answered" && answered?.outcome === "failed") {
      const conflict = this.findBehind(to, { begunAt: received.time, now: answered.time });
      if (conflict !== undefined) this.#errors.set(call, conflict);
    }
    if (phase !== "returned" || returned === undefined) return;
    const conflict = answered?.isConflict === true && !this.#isInjected(call) ? call : this.#errors.get(call);
    const latest = this.#latest.get(from);
    if (conflict !== undefined) {
      this.kinds.add(conflict.request.kind);
      this.#latest.set(from, { call: conflict, time: returned.time });
    } else if (request.control === "rollback" && latest?.call.port === port && latest.call.index + 1 === call.index)
      latest.time = returned.time;
  }

  #isInjected({ to, sent }: Call): boolean {
    return this.#faults.some(
      (fault) =>
        fault.facts?.family === "services" && fault.isDestructive && fault.to > sent.time && fault.isOnNode(to),
    );
  }
}

export const conflictsView = defineView((views) => new Conflicts(views));
