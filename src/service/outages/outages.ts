// Start here. A fault that damages something begins an *outage*, which lasts until the service works as it does without faults.
//
// An example. A price service fails for 8 s. That opens a breaker in the API, which then answers 503 for 30 s:
//
// 1. `damage.ts` says that the fault has broken something. It reads `contacts.ts`, which has the open calls of each process.
// 2. This fold places each 503 in that outage, so the rules only count it. Nobody asks why that request failed.
// 3. `requests.ts` follows the clients' answers, and `regular/normal.ts` says when their failures have ended. If the run ends before
//    that, `service/recovery` continues it. That folder has the deadlines.
// 4. `meter.ts` says what the outage has cost, from the turns in `demand.ts` and the interruptions in `downtime`.
//
// An error that follows a conflict in a store (`conflicts.ts`), or that the baseline has too, fails the run in spite of an outage.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { faultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../lab/checkers/faults/neighbourhoods.ts";
import { retransmissionsView, type Retransmissions } from "../../lab/checkers/faults/retransmissions.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { TIMES } from "../times.ts";
import { damageView, type Damage } from "./damage.ts";

export class Outages implements TraceListener {
  readonly triggers = [];
  readonly #faults: readonly StartedFault[];
  readonly #neighbourhoods: Neighbourhoods;
  readonly #retransmissions: Retransmissions;
  readonly #damage: Damage;
  readonly #lastFailures = new Map<StartedFault, Micros>();

  constructor(views: Views) {
    this.#faults = views.of(faultLog).started;
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#retransmissions = views.of(retransmissionsView);
    this.#damage = views.of(damageView);
  }

  on(): void {
    // Other views receive the records.
  }

  /**
   * Notes that a request or a process has failed just now.
   *
   * @param waitedSince  The start of a request whose time limit has run out.
   * @returns {@link listFaults}
   */
  addFailure(node: string, time: Micros, waitedSince?: Micros): StartedFault[] {
    this.#damage.onFailure(node, time, waitedSince);
    const faults = this.listFaults(node, time);
    for (const fault of faults) this.#lastFailures.set(fault, time);
    return faults;
  }

  /**
   * The faults of the outage that a failure at this node belongs to, the one that ended last first. Some may have no effect yet.
   *
   * A failure reopens an outage that seemed over, since a connection that broke while it was idle may fail minutes later.
   */
  listFaults(node: string, time: Micros): StartedFault[] {
    const since = time - TIMES.outage;
    const isOpen = (fault: StartedFault): boolean =>
      Math.max(fault.to, this.#lastFailures.get(fault) ?? -1) >= since ||
      this.#retransmissions.findRecovery(fault) >= since;
    return this.#faults
      .filter((fault) => this.#damage.isDoneBy(fault) && this.#neighbourhoods.isNear(node, fault) && isOpen(fault))
      .sort((a, b) => Math.min(b.to, time) - Math.min(a.to, time) || b.from - a.from);
  }
}

export const outagesView = defineView((views) => new Outages(views));
