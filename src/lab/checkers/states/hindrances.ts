import type { FaultRecord, Micros, RecordId, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatSeconds } from "../../../text/units.ts";
import { textOf } from "../views/fields.ts";

/** A known or possible reason why a node kept something that was no longer its own. */
export interface Hindrance {
  /** `because n2 has been paused since 7.500 s by the fault "stall"` */
  readonly text: string;
  /** Where it began. */
  readonly record: RecordId;
}

interface Interval {
  readonly from: Micros;
  /** `Infinity` while it lasts. */
  to: Micros;
  readonly record: RecordId;
  readonly fault: string;
}

interface FaultInterval extends Interval {
  readonly kind: string;
  readonly nodes: readonly string[];
}

/** Pauses, cut links and faults of a run, for explaining missing actions of a node. */
export class Hindrances {
  static readonly triggers = ["fault", "state:process", "state:link>*"];
  readonly #faults: FaultInterval[] = [];
  /** The last pause of each node. */
  readonly #pauses = new Map<string, Interval>();
  /** The last cut of each link, by `from>to`. */
  readonly #cuts = new Map<string, Interval>();

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind !== "state" || record.origin !== "world") return;
    else if (record.key === "process") this.#note(this.#pauses, record.node, record, record.value === "paused");
    else if (record.key.startsWith("link>"))
      this.#note(this.#cuts, `${record.node}>${record.key.slice("link>".length)}`, record, record.value === "cut");
  }

  /**
   * Obstacles for these nodes since a moment. The first node comes first: its pauses, its cuts, then other faults on
   * it. The last choice is a fault elsewhere, which may have affected the granting server.
   */
  since(since: Micros, nodes: readonly string[]): Hindrance | undefined {
    for (const node of nodes) {
      const found = this.#pauseOf(node, since) ?? this.#cutOf(node, since) ?? this.#faultOf(since, node);
      if (found !== undefined) return found;
    }
    return this.#faultOf(since);
  }

  #onFault({ phase, fault, time, id, fields }: FaultRecord): void {
    if (phase === "start") {
      const groups = JSON.parse(textOf(fields["groups"]) || "[]") as string[][];
      const nodes = [...new Set(groups.flat())];
      this.#faults.push({ from: time, to: Infinity, record: id, fault, kind: textOf(fields["kind"]), nodes });
    } else if (phase === "stop") {
      const span = this.#faults.findLast((one) => one.fault === fault);
      if (span !== undefined) span.to = time;
    }
  }

  #note(spans: Map<string, Interval>, key: string, { time, id, cause, fields }: StateRecord, isOn: boolean): void {
    const last = spans.get(key);
    const isOpen = last?.to === Infinity;
    if (isOpen && !isOn) last.to = time;
    if (isOpen || !isOn) return;
    const fault = textOf(fields["fault"]) || (this.#faults.find(({ record }) => record === cause)?.fault ?? "");
    spans.set(key, { from: time, to: Infinity, record: id, fault });
  }

  #pauseOf(node: string, since: Micros): Hindrance | undefined {
    const pause = this.#pauses.get(node);
    if (pause === undefined || pause.to < since) return undefined;
    return { text: `because ${node} ${been(pause, "paused")}`, record: pause.record };
  }

  #cutOf(node: string, since: Micros): Hindrance | undefined {
    const peers = new Set<string>();
    let first: Interval | undefined;
    for (const [link, span] of this.#cuts) {
      const [from, to] = link.split(">") as [string, string];
      if ((from !== node && to !== node) || span.to < since) continue;
      peers.add(from === node ? to : from);
      if (first === undefined || span.from < first.from) first = span;
    }
    if (first === undefined) return undefined;
    return { text: `because ${node} ${been(first, `cut off from ${[...peers].join(", ")}`)}`, record: first.record };
  }

  /** The last fault in force since then that meant this node, or any. */
  #faultOf(since: Micros, node?: string): Hindrance | undefined {
    const span = this.#faults.findLast(({ to, nodes }) => to >= since && (node === undefined || nodes.includes(node)));
    if (span === undefined) return undefined;
    const { fault, kind, nodes, record } = span;
    const name = fault === kind ? `the fault "${fault}"` : `the fault "${fault}" (${kind})`;
    // Nothing links such a fault to the finding, so it is reported and not blamed.
    const targets = node === undefined ? nodes : [node];
    return { text: `during ${name}${targets.length === 0 ? "" : ` at ${targets.join(", ")}`} ${when(span)}`, record };
  }
}

function been(span: Interval, what: string): string {
  const by = span.fault === "" ? "" : ` by the fault "${span.fault}"`;
  return `${span.to === Infinity ? "has been" : "was"} ${what} ${when(span)}${by}`;
}

function when({ from, to }: Interval): string {
  return to === Infinity ? `since ${formatSeconds(from)}` : `from ${formatSeconds(from)} to ${formatSeconds(to)}`;
}
