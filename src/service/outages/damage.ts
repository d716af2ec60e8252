// Whether a fault has damaged anything. A kill or a partition always has. A delay that ends in an answer has not, and an error after it
// is the program's own. The test is for the whole stack: it never asks what one request needed.
import type { Call, CallPhase } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isOwnEnd, isProcessRecord } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../lab/checkers/faults/neighbourhoods.ts";
import { retransmissionsView, type Retransmissions } from "../../lab/checkers/faults/retransmissions.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { leasesView } from "../leases.ts";
import { PROOF_MIN, TIMES } from "../times.ts";
import { contactsView, type Contacts } from "./contacts.ts";

export class Damage implements TraceListener {
  readonly triggers = [
    "fault",
    "state:process",
    "state:role",
    "state:breaker",
    "state:breaker>*",
    "sent:tcp.end",
    "sent:tcp.reset",
  ];
  readonly #faults: readonly StartedFault[];
  readonly #neighbourhoods: Neighbourhoods;
  readonly #retransmissions: Retransmissions;
  readonly #contacts: Contacts;
  readonly #services: readonly string[];
  readonly #harmless = new Set<StartedFault>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).started;
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#retransmissions = views.of(retransmissionsView);
    this.#contacts = views.of(contactsView);
    this.#services = views.run.stack?.services ?? [];
    views.of(callsView).listen((call, phase) => this.#harmless.size > 0 && this.#onCall(call, phase));
    views.of(leasesView).listen(({ type, node, at }, lease) => {
      if (type === "denied" || type === "ended" || type === "noticed") this.#note(node, lease?.granted.time ?? at.time);
    });
  }

  isDoneBy(fault: StartedFault): boolean {
    return !this.#harmless.has(fault);
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "fault") {
      if (record.phase === "start") this.#onStart(this.#faults.at(-1) as StartedFault);
    } else if (record.kind === "sent") {
      this.#blame((fault) => fault.to >= time && (isPauseOf(node, fault) || isPauseOf(record.to, fault)));
    } else if (isProcessRecord(record)) {
      // A stall or a clock may have cost the process a lease that no record shows.
      if (isOwnEnd(record))
        this.#blame((fault) => fault.to + TIMES.patience >= time && (fault.isOfClocks || fault.isOnNode(node)));
    } else if (record.kind === "state" && (record.key === "role" || record.value === "open")) this.#note(node, time);
  }

  /** Something has failed at a node. Whatever is still waiting at that moment may have been given up. */
  onFailure(node: string, time: Micros, waitedSince = time): void {
    if (this.#harmless.size === 0) return;
    // A held write, a look-up and a request of an unknown protocol wait without a call.
    const holdsUp = (fault: StartedFault): boolean => {
      if (fault.isOfClocks || fault.isMild) return false;
      const endAt = this.#retransmissions.findRecovery(fault);
      // A fault that has just ended may have used up most of a time limit.
      return endAt > time || 2 * (endAt - Math.max(fault.from, waitedSince)) > time - waitedSince;
    };
    this.#blame((fault) => this.#neighbourhoods.isNear(node, fault) && holdsUp(fault));
    for (const [id, { waiting, isDown }] of this.#contacts.callers) {
      if (isDown && id !== node) continue;
      // Clients and balancers only wait for the requests that are being judged.
      const isService = this.#services.includes(id);
      const oldest = [...waiting].find(
        ({ decoder, answered }) => (isService || decoder.isForServices !== true) && answered?.outcome !== "failed",
      );
      if (oldest !== undefined) this.#note(id, oldest.sent.time, { isWait: true });
    }
  }

  /** As a paused process wakes up, its overdue timeouts run before the answers that have arrived. */
  #onStart(fault: StartedFault): void {
    const interruptsCall = [...this.#contacts.callers].some(
      ([node, caller]) => isPauseOf(node, fault) && (fault.isAtStep || caller.findLatestWait() > -Infinity),
    );
    if (!fault.isDestructive && !interruptsCall) this.#harmless.add(fault);
  }

  #onCall({ from, to, sent, answered, decoder }: Call, phase: CallPhase): void {
    if (phase === "lost") return this.#note(from, sent.time);
    if (phase !== "answered" || answered === undefined || answered.isConflict === true) return;
    const hasFailed = answered.outcome === "failed";
    const isDeclined = answered.isUnavailable === true || answered.isTimeout === true || answered.isLocked === true;
    if (isDeclined || (hasFailed && decoder.isForServices !== true)) this.#note(from, sent.time);
    else if (hasFailed) this.onFailure(to, answered.time);
  }

  /** Notes damage to something that began at this time. @param kind.isWait  True for a wait, which no clock causes. */
  #note(node: string, begunAt: Micros, { isWait = false } = {}): void {
    this.#blame(
      (fault) =>
        begunAt <= fault.to + PROOF_MIN && !(isWait && fault.isOfClocks) && this.#neighbourhoods.isNear(node, fault),
    );
  }

  #blame(isCause: (fault: StartedFault) => boolean): void {
    for (const fault of this.#harmless) if (isCause(fault)) this.#harmless.delete(fault);
  }
}

function isPauseOf(node: string, fault: StartedFault): boolean {
  return fault.facts?.family === "processes" && fault.isOnNode(node);
}

export const damageView = defineView((views) => new Damage(views));
