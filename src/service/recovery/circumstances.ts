// What the faults of a run mean for a kind of work: when it was free to resume, how long it may take, and whether it must resume at all.
import type { Micros } from "../../trace/record.ts";
import { leasesView, type Leases } from "../leases.ts";
import { listDoing } from "../regular/normal.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import { successLog, type SuccessLog } from "../regular/success-log.ts";
import { SCRIPT_NODE } from "../../trace/script-records.ts";
import { faultLog, type FaultLog, type StartedFault } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../../lab/checkers/faults/neighbourhoods.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import type { Views } from "../../lab/checkers/views/views.ts";
import type { SeenLease } from "./probes.ts";

/** A fault with one of these keys brings another version, or gives a command. */
const ORDER_KEYS = ["run", "command", "image", "env", "order"];

/** Some work, or anything else that happens between two nodes. */
export interface Place {
  readonly latest: Pick<RegularWork["latest"], "node" | "peer">;
}

export function placeAt(node: string, peer = node): Place {
  return { latest: { node, peer } };
}

export class Circumstances {
  readonly #log: SuccessLog;
  readonly #faults: FaultLog;
  readonly #neighbourhoods: Neighbourhoods;
  readonly #leases: Leases;
  /** True if the test's own code makes requests, any of which may start some work. */
  #isSteered: boolean;

  constructor(views: Views) {
    this.#log = views.of(successLog);
    this.#faults = views.of(faultLog);
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#leases = views.of(leasesView);
    this.#isSteered = views.run.stack?.scripts[0] !== undefined;
    views.of(callsView).listen(({ from }) => (this.#isSteered ||= from === SCRIPT_NODE));
  }

  get hasFaults(): boolean {
    return this.#faults.effective.length > 0;
  }

  /** The longest lifetime of a lease, for which others may have to wait. */
  get leaseMax(): Micros {
    const locks = this.#leases.all.filter((lease) => this.#leases.isLock(lease));
    return locks.reduce((longest, { ttl = 0 }) => Math.max(longest, ttl), 0);
  }

  /** Of the locks and of the keys that a call has found taken: the one with the longest lifetime. */
  findLongestLease(): SeenLease | undefined {
    const denied = new Set(this.#leases.denials.map(({ key }) => key));
    let longest: SeenLease | undefined;
    for (const lease of this.#leases.all) {
      const { key, ttl = 0 } = lease;
      if (ttl > (longest?.ttl ?? 0) && (denied.has(key) || this.#leases.isLock(lease))) longest = { key, ttl };
    }
    return longest;
  }

  /** The end of the last fault that can concern the work, or its start if it lasts. */
  findHealedAt(work: Place): Micros {
    return Math.max(0, ...this.#listFaults(work).map(({ from, to }) => (to < Infinity ? to : from)));
  }

  /** TCP and most clients double their pauses, so they may wait for as long again as a fault lasted. */
  findBackoff(work: Place): Micros {
    return Math.max(0, ...this.#listFaults(work).map(({ from, to }) => (to < Infinity ? to - from : 0)));
  }

  /** The time for which faults have acted in all. */
  measureFaults(work: Place): Micros {
    return this.#listFaults(work).reduce((sum, { from, to }) => sum + (to < Infinity ? to - from : 0), 0);
  }

  /** True if a fault has changed a clock, so that a stored time may lie in the future. */
  hasClockFault(work: Place): boolean {
    return this.#listFaults(work).some(({ isOfClocks }) => isOfClocks);
  }

  /** Why the work need not be back, as a clause. */
  findExcuse(work: RegularWork, endTime: Micros): string | undefined {
    const lasting = this.#listFaults(work).find((fault) => fault.to > endTime);
    const damage = lasting === undefined ? this.findLastingDamage(work, endTime) : describeLasting(lasting);
    if (damage !== undefined) return damage;
    const order = this.findChange(work);
    if (order !== undefined) return `the fault ${order.id} may have changed what the service does`;
    if (work.needsLoad && this.#log.run.stack?.resumable?.[0] === undefined) return "its clients had ended";
    const hasBegun = listDoing(work, this.#log).some(({ successes }) => successes.latest !== undefined);
    return this.#isSteered && !hasBegun ? "it never began, and a request of the test may have been lost" : undefined;
  }

  /** A fault that has brought another version, or given a command. */
  findChange(work: Place): StartedFault | undefined {
    return this.#listFaults(work).find(({ facts }) => ORDER_KEYS.some((key) => key in Object(facts?.spec)));
  }

  hasLastingFault(work: Place): boolean {
    return this.#listFaults(work).some(({ to }) => to === Infinity);
  }

  /** Why the outage cannot end, as a clause. A small delay or a wrong clock may be only the background of other faults. */
  findLastingDamage(work: Place, endTime: Micros): string | undefined {
    const faults = this.#listFaults(work);
    const hasEnded = faults.some(({ to }) => to <= endTime);
    const isBackground = (fault: StartedFault): boolean =>
      hasEnded && (fault.isOfClocks || (fault.isMild && !fault.isDestructive));
    const lasting = faults.find((fault) => fault.to > endTime && !isBackground(fault));
    if (lasting !== undefined) return describeLasting(lasting);

    const { run, down } = this.#log;
    const { supervised = [], scripts = [], extras = [] } = run.stack ?? {};
    // A process that exits with 0 has either done its work, as a migration has, or it has stopped.
    const isMissed = (node: string): boolean =>
      down.has(node) && down.get(node)?.fields["code"] !== 0 && ![...supervised, ...extras].includes(node);
    const near = this.#neighbourhoods.listNear([work.latest.node, work.latest.peer]);
    const missed = run.nodes.find(
      ({ id, role }) => (role === "node" || scripts.includes(id)) && near.includes(id) && isMissed(id),
    );
    return missed && `${missed.id} is down`;
  }

  #listFaults({ latest: { node, peer } }: Place): StartedFault[] {
    return this.#faults.effective.filter((fault) => [node, peer].some((id) => this.#neighbourhoods.isNear(id, fault)));
  }
}

function describeLasting({ id }: StartedFault): string {
  return `the fault ${id} lasts until the end`;
}
