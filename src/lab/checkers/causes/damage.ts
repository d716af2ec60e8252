// The lasting effects of faults. They explain a failure without a failed call, as behind a closed pool or an open circuit breaker.
import { nameConnection, type Call } from "../../../trace/calls/call.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { isProcessRecord, isStart } from "../../../trace/process-ends.ts";
import type { Micros, SentRecord, TraceRecord } from "../../../trace/record.ts";
import { defineView } from "../views/views.ts";
import { faultLog, type FaultLog, type StartedFault } from "./fault-log.ts";

/** A connection outlives a smaller share of lost segments. */
const LOSS_MAX_PPM = 300_000;

/** A fault that explains a failure, and the last time at which it acted. The failure must not come long after that. */
export interface Cause {
  readonly fault: StartedFault;
  readonly until: Micros;
}

/** Something that faults broke. A success that began after `hitAt` shows that it works again. */
export interface Break {
  readonly hitAt: Micros;
  readonly causes: readonly Cause[];
  /** Number of failed calls, which may have opened a circuit breaker. */
  readonly count?: number;
}

/** The latest cause for each fault. */
export function mergeCauses(causes: readonly Cause[]): Cause[] {
  const sorted = causes.toSorted((a, b) => a.until - b.until);
  return [...new Map(sorted.map((cause) => [cause.fault, cause])).values()];
}

export function toCause(fault: StartedFault, now: Micros): Cause {
  return { fault, until: Math.min(now, fault.to) };
}

/** Selects faults as causes. Clocks break no connection, process or call. */
export function listCauses(
  faults: readonly StartedFault[],
  now: Micros,
  isCause: (fault: StartedFault) => boolean,
): Cause[] {
  return faults.filter((fault) => !fault.isOfClocks && isCause(fault)).map((fault) => toCause(fault, now));
}

/** True for a fault that can make something fail at once. */
export function isBreaking({ harm, isOfClocks }: StartedFault): boolean {
  return (harm === "breaks" || harm === "misleads") && !isOfClocks;
}

export class Damage implements TraceListener {
  readonly triggers = ["dropped", "state:process", "point:disk.error", "sent:tcp.end", "sent:tcp.reset"];
  readonly #faults: FaultLog;
  /** The last time without a process that a fault caused, by node. It ends at `Infinity` while it lasts. */
  readonly #outages = new Map<string, { readonly faults: readonly StartedFault[]; to: Micros }>();
  /** The last message that a fault dropped, by node and peer. */
  readonly #drops = new Map<string, Map<string, { readonly fault: string; readonly time: Micros }>>();
  /** The last connection that a pause cost a node, by that node and its peer. */
  readonly #hangUps = new Map<string, { readonly time: Micros; readonly pauses: readonly StartedFault[] }>();
  /** The connections that a server closed while faults delayed that news, by their names. */
  readonly #lateCloses = new Map<string, { readonly time: Micros; readonly faults: readonly StartedFault[] }>();
  readonly #diskErrors = new Map<string, Micros>();
  /** Failed calls by caller and server, and by these and the kind of call. */
  readonly #failures = new Map<string, Break>();

  constructor(faults: FaultLog) {
    this.#faults = faults;
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "point") this.#diskErrors.set(node, time);
    else if (record.kind === "sent") {
      this.#noteHangUp(node, record.to, time);
      this.#noteHangUp(record.to, node, time);
      if (record.type === "tcp.end") this.#noteClose(record);
    } else if (record.kind === "dropped" && record.fault !== "") {
      const { lostPpm = Infinity } = this.#faults.started.find(({ id }) => id === record.fault)?.facts?.disturbs ?? {};
      if (lostPpm < LOSS_MAX_PPM && record.type.startsWith("tcp.")) return;
      const drop = { fault: record.fault, time };
      this.#drops.set(node, (this.#drops.get(node) ?? new Map<string, typeof drop>()).set(record.from, drop));
      this.#drops.set(record.from, (this.#drops.get(record.from) ?? new Map<string, typeof drop>()).set(node, drop));
    } else if (isProcessRecord(record) && isStart(record)) {
      const outage = this.#outages.get(node);
      if (outage?.to === Infinity) outage.to = time;
    } else if (isProcessRecord(record) && record.value === "down") {
      const faults = this.#faults.started.filter(
        (fault) => fault.to >= time && !fault.isOfNetwork && isBreaking(fault) && fault.isOnNode(node),
      );
      this.addOutage(node, faults);
    }
  }

  /**
   * A server may close the connection of a paused process. And as that wakes up, its overdue timers run before the answers that have
   * arrived, and so make it drop healthy connections itself.
   */
  #noteHangUp(node: string, peer: string, time: Micros): void {
    const pauses = this.#faults.started.filter(
      (fault) =>
        fault.to >= time && fault.harm === "delays" && fault.facts?.family === "processes" && fault.isOnNode(node),
    );
    if (pauses.length > 0) this.#hangUps.set(`${node} ${peer}`, { time, pauses });
  }

  #noteClose({ node, to: caller, time, message }: SentRecord): void {
    const faults = this.#faults.started.filter(
      (fault) => fault.to >= time && fault.harm === "delays" && !fault.isMild && fault.isOnLink(node, caller),
    );
    if (faults.length === 0) return;
    const { dport: port } = message as unknown as { readonly dport: number };
    this.#lateCloses.set(nameConnection({ from: caller, port, to: node }), { time, faults });
  }

  /** Explains a call on a connection that its server had already closed, as at a keep-alive timeout behind a delayed answer. */
  explainLateClose(call: Call, now: Micros): Cause[] {
    const { time = Infinity, faults = [] } = this.#lateCloses.get(nameConnection(call)) ?? {};
    return time < call.sent.time ? faults.map((fault) => toCause(fault, now)) : [];
  }

  /** A node's process has ended because of these faults. */
  addOutage(node: string, faults: readonly StartedFault[]): void {
    if (faults.length > 0) this.#outages.set(node, { faults, to: Infinity });
  }

  addFailure(key: string, hitAt: Micros, causes: readonly Cause[]): void {
    const { causes: earlier = [], count = 0 } = this.#failures.get(key) ?? {};
    this.#failures.set(key, { hitAt, causes: mergeCauses([...earlier, ...causes]), count: count + 1 });
  }

  findFailures(key: string): Break[] {
    const failures = this.#failures.get(key);
    return failures === undefined ? [] : [failures];
  }

  /** Nodes to or from which a fault dropped a message of this node. */
  listCutPeers(node: string): string[] {
    return [...(this.#drops.get(node)?.keys() ?? [])];
  }

  /** Ends of a node's process, and other faults that made it fail. */
  findOnNode(node: string, now: Micros): Break[] {
    const outage = this.#outages.get(node);
    const until = Math.min(now, outage?.to ?? now);
    const ofOutage =
      outage === undefined ? [] : [{ hitAt: until, causes: outage.faults.map((fault) => ({ fault, until })) }];
    const ofFaults = this.#faults.effective.flatMap((fault) => {
      if (!isBreaking(fault) || !fault.isOnNode(node)) return [];
      const family = fault.facts?.family;
      // A process that was asked to stop may fail until it ends. The outage covers the time from then on.
      const isDraining =
        family === "processes" && (outage?.faults.includes(fault) !== true || fault.groups.flat().length === 1);
      if (family === "processes" && (!isDraining || fault.to < now)) return [];
      const hitAt = family === "disks" ? (this.#diskErrors.get(node) ?? fault.from) : fault.from;
      return { hitAt: family === "processes" ? now : hitAt, causes: [toCause(fault, now)] };
    });
    return [...ofOutage, ...ofFaults];
  }

  /** Everything that faults broke between a caller and a server, or at that server. */
  findOnLink(caller: string, server: string, now: Micros): Break[] {
    const drop = this.#drops.get(caller)?.get(server);
    const ofFaults = this.#faults.effective.flatMap((fault) => {
      if (drop?.fault === fault.id)
        return {
          hitAt: drop.time,
          causes: [fault.harm === "drops" ? toCause(fault, now) : { fault, until: drop.time }],
        };
      const isOnLink = isBreaking(fault) && fault.isOnLink(caller, server);
      return isOnLink ? { hitAt: fault.from, causes: [toCause(fault, now)] } : [];
    });
    const link = `${caller} ${server}`;
    const hangUp = this.#hangUps.get(link);
    if (hangUp !== undefined)
      ofFaults.push({ hitAt: hangUp.time, causes: hangUp.pauses.map((fault) => toCause(fault, now)) });
    return [...ofFaults, ...this.findOnNode(server, now), ...this.findFailures(link)];
  }
}

export const damageView = defineView((views) => new Damage(views.of(faultLog)));
