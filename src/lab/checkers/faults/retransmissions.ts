// The time for which TCP prolongs a fault. It doubles its pause between attempts, so a link that heals after 36 s carries
// the next SYN only at 67 s. No program can shorten that wait, and so no deadline counts it. The same holds for a DNS
// look-up that began during the fault.
import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../trace/record.ts";
import { LOOK_UP_RETRY, PAUSE_MAX, predictRetransmission } from "../../../trace/retransmission.ts";
import type { FaultFacts, RunFacts } from "../facts.ts";
import { defineView, type Views } from "../views/views.ts";
import { faultLog, type StartedFault } from "./fault-log.ts";

/** A segment may be lost at its sender or at its receiver, so the pause between two losses is known only up to a latency. */
const MARGIN: Micros = 100_000;

/** The attempts to send one lost segment. */
interface Attempts {
  readonly firstLostAt: Micros;
  lastLostAt: Micros;
  /** The latest time at which TCP sends it again. */
  nextAt: Micros;
}

interface Segment {
  readonly sport: number;
  readonly dport: number;
  readonly seq?: number;
}

export class Retransmissions implements TraceListener {
  readonly triggers = [
    "dropped:tcp.connect",
    "dropped:tcp.accept",
    "dropped:tcp.data",
    "dropped:tcp.end",
    "timer:dns query",
  ];
  /** By the direction of a connection and the segment. */
  readonly #lost = new Map<string, Attempts>();
  /** Those that were lost more than once. */
  readonly #repeated: Attempts[] = [];

  /** By fault: the end of the last look-up that outlasted it. */
  readonly #lookUps = new Map<object, Micros>();
  readonly #faults: readonly StartedFault[];
  readonly #run: RunFacts;

  constructor(views: Views) {
    this.#run = views.run;
    this.#faults = views.of(faultLog).effective;
  }

  on(record: TraceRecord): void {
    if (record.kind === "timer") this.#onLookUp(record);
    if (record.kind !== "dropped") return;
    // No retransmission on a half-open connection will ever arrive, so there is nothing to wait for.
    const isOfFault = ({ id, kind }: FaultFacts): boolean => kind === "half-open" && id === record.fault;
    if (record.reason === "blackhole" && this.#run.faults.some(isOfFault)) return;
    const { from, node, type, time } = record;
    const { sport, dport, seq = type } = record.message as unknown as Segment;
    const segment = `${from} ${sport} ${node} ${dport} ${seq}`;
    const known = this.#lost.get(segment);
    // A later connection may use the same ports.
    if (known === undefined || time - known.lastLostAt > PAUSE_MAX + MARGIN) {
      this.#lost.set(segment, { firstLostAt: time, lastLostAt: time, nextAt: time });
      return;
    }
    if (known.nextAt === known.firstLostAt) this.#repeated.push(known);
    known.nextAt = predictRetransmission(known.lastLostAt, time) + MARGIN;
    known.lastLostAt = time;
  }

  #onLookUp({ node, time }: TraceRecord): void {
    for (const fault of this.#faults)
      if (time > fault.to && time <= fault.to + findLookUpWait(fault, node)) this.#lookUps.set(fault, time);
  }

  /** The times in which these faults hold up a time limit: from the first effect of each to its recovery. */
  listOutages(faults: readonly StartedFault[]): Pick<StartedFault, "from" | "to">[] {
    return faults.map((fault) => ({ from: fault.touchedAt, to: this.findRecovery(fault) }));
  }

  /** Returns the time by which a fault has ended, and TCP and DNS have tried again to send all that was lost during it. */
  findRecovery(fault: Pick<StartedFault, "from" | "to">): Micros {
    const { from, to } = fault;
    return this.#repeated
      .filter(({ firstLostAt, lastLostAt }) => firstLostAt <= to && lastLostAt >= from)
      .reduce((latest, { nextAt }) => Math.max(latest, nextAt), this.#lookUps.get(fault) ?? to);
  }
}

/** The longest time for which a fault keeps one attempt of a look-up waiting. */
function findLookUpWait(fault: StartedFault, node: string): Micros {
  if (fault.facts?.kind === "dns-slow" && fault.isOnNode(node))
    return (fault.facts.spec as { readonly by: Micros }).by + MARGIN;
  return fault.isolates(node) ? LOOK_UP_RETRY + MARGIN : 0;
}

export const retransmissionsView = defineView((views) => new Retransmissions(views));
