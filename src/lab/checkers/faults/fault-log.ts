import type { Harm } from "../../../trace/disturbance.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import type { FaultRecord, Micros, TraceRecord } from "../../../trace/record.ts";
import type { FaultFacts, RunFacts } from "../facts.ts";
import { textOf } from "../views/fields.ts";
import { defineView } from "../views/views.ts";

/** A shorter delay is within what a usual network does. */
const MILD_DELAY: Micros = 100_000;

/** A fault that has started. */
export class StartedFault {
  readonly id: string;
  readonly facts: FaultFacts | undefined;
  readonly harm: Harm;
  /** Its resolved targets. */
  readonly groups: readonly (readonly string[])[];
  readonly isAtStep: boolean;
  readonly from: Micros;
  /** `Infinity` while it lasts. */
  to: Micros = Infinity;
  /** Time of its first effect; `Infinity` before it. */
  touchedAt: Micros = Infinity;
  readonly #nodes: ReadonlySet<string>;

  constructor({ fault, time, fields }: FaultRecord, facts: FaultFacts | undefined) {
    this.id = fault;
    this.facts = facts;
    this.harm = facts?.harm ?? "breaks";
    this.groups = JSON.parse(textOf(fields["groups"]) || "[]") as string[][];
    this.isAtStep = fields["trigger"] !== undefined;
    this.from = time;
    if (facts?.isMoment === true) this.to = time;
    this.#nodes = new Set(this.groups.flat());
  }

  get hasTouched(): boolean {
    return this.touchedAt < Infinity;
  }

  /** True for a delay of messages that is too short to keep a request waiting. */
  get isMild(): boolean {
    return (this.facts?.disturbs?.messagesLateBy ?? Infinity) < MILD_DELAY;
  }

  get isOfNetwork(): boolean {
    return this.facts?.family === "network";
  }

  get isOfClocks(): boolean {
    return this.facts?.family === "clocks";
  }

  /** True if it makes something fail at once, or loses messages. Any other only delays something, or changes a clock. */
  get isDestructive(): boolean {
    return this.harm !== "delays" && !this.isOfClocks;
  }

  /** True if it acts on a node's process, disk, clock or look-ups. A fault without targets may act on any node. */
  isOnNode(node: string): boolean {
    if (!this.isOfNetwork) return this.#nodes.size === 0 || this.#nodes.has(node);
    return this.facts?.disturbs?.whom === "its-nodes" && this.groups.length === 1 && this.#nodes.has(node);
  }

  /** True if it cuts a node off from all others, and from its name servers. */
  isolates(node: string): boolean {
    const { shape } = (this.facts?.spec ?? {}) as { readonly shape?: string };
    return shape === "isolate" && this.groups[0]?.includes(node) === true;
  }

  /** True if it may act on messages between two nodes. */
  isOnLink(a: string, b: string): boolean {
    if (!this.isOfNetwork) return false;
    const nodes = this.#nodes;
    return this.groups.length > 1 ? nodes.has(a) && nodes.has(b) : nodes.size === 0 || nodes.has(a) || nodes.has(b);
  }

  /** Length of the part of an interval in which it was active; negative if there is none. */
  measureOverlap(from: Micros, to: Micros): Micros {
    return Math.min(to, this.to) - Math.max(from, this.from);
  }
}

/** The faults of a run so far. */
export class FaultLog implements TraceListener {
  readonly triggers = ["fault"];
  readonly started: StartedFault[] = [];
  /** Those that had an effect, in the order of their first ones. No other fault excuses or postpones anything. */
  readonly effective: StartedFault[] = [];
  readonly #run: RunFacts;

  constructor(run: RunFacts) {
    this.#run = run;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "fault") return;
    const isSame = ({ id }: { readonly id: string }): boolean => id === record.fault;
    if (record.phase === "start") {
      this.started.push(new StartedFault(record, this.#run.faults.find(isSame)));
      return;
    }
    const fault = this.started.findLast(isSame);
    if (fault === undefined) return;
    if (record.phase === "stop") fault.to = record.time;
    else {
      fault.touchedAt = record.time;
      if (fault.facts?.isMoment === true) fault.to = record.time;
      this.effective.push(fault);
    }
  }

  /** True if an effective fault was active in this interval. */
  overlaps(from: Micros, to: Micros): boolean {
    return this.effective.some((fault) => fault.measureOverlap(from, to) >= 0);
  }
}

export const faultLog = defineView(({ run }) => new FaultLog(run));

/** Returns the first moment after `from` that ends a time of this length without these faults. */
export function findCalmEnd(
  faults: readonly Pick<StartedFault, "from" | "to">[],
  from: Micros,
  length: Micros,
): Micros {
  let start = from;
  for (const fault of faults.toSorted((a, b) => a.from - b.from))
    if (fault.from < start + length) start = Math.max(start, fault.to);
  return start + length;
}
