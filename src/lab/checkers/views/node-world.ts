import type { FaultRecord, Micros, TraceRecord } from "../../../trace/record.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { Onsets, findHeartbeat } from "./disturbances.ts";
import type { RunFacts } from "../facts.ts";
import { defineView } from "./views.ts";

/** Processes, links and disturbances of every node by name, members or not: from records of the world alone. */
export class NodeWorld implements TraceListener {
  readonly triggers = ["state:process", "state:link>*", "fault"];
  readonly #onsets: Onsets;
  readonly #runningSince = new Map<string, Micros>();
  /** Nodes with a slow CPU by fault, and when the last such fault of each has ended. */
  readonly #slowed = new Map<string, readonly string[]>();
  readonly #slowUntil = new Map<string, Micros>();
  readonly #cut = new Set<string>();
  /** The nodes that each disturbing fault names; none if it acts on all. */
  readonly #faults = new Map<string, readonly string[]>();

  constructor(run: RunFacts) {
    this.#onsets = new Onsets({ faults: run.faults, heartbeat: findHeartbeat(run) });
  }

  /** Since when it runs without a stop, a pause or a slow CPU, and so does what is due; `Infinity` when it does not. */
  runningSince(node: string): Micros {
    for (const nodes of this.#slowed.values()) if (nodes.includes(node)) return Infinity;
    return Math.max(this.#runningSince.get(node) ?? Infinity, this.#slowUntil.get(node) ?? 0);
  }
  isRunning(node: string): boolean {
    return this.#runningSince.has(node);
  }
  /** Both directions are up. */
  isLinked(a: string, b: string): boolean {
    return !this.#cut.has(`${a}>${b}`) && !this.#cut.has(`${b}>${a}`);
  }
  /** True if no fault makes time bounds meaningless. */
  get isCalm(): boolean {
    return this.#faults.size === 0;
  }
  /** The same for what these nodes do among themselves. */
  isCalmAt(nodes: readonly string[]): boolean {
    for (const targets of this.#faults.values())
      if (targets.length === 0 || targets.some((target) => nodes.includes(target))) return false;
    return true;
  }

  #onFault(record: FaultRecord): void {
    const onset = this.#onsets.on(record);
    if (onset !== undefined) {
      const { whom, nodes, isSlow } = onset;
      if (whom !== "nobody") this.#faults.set(record.fault, nodes);
      if (isSlow) this.#slowed.set(record.fault, nodes);
    } else if (record.phase === "stop") {
      this.#faults.delete(record.fault);
      for (const node of this.#slowed.get(record.fault) ?? []) this.#slowUntil.set(node, record.time);
      this.#slowed.delete(record.fault);
    }
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") {
      this.#onFault(record);
      return;
    }
    if (record.kind !== "state" || record.origin !== "world") return;
    if (record.key === "process") {
      if (record.value !== "up") this.#runningSince.delete(record.node);
      else if (!this.#runningSince.has(record.node)) this.#runningSince.set(record.node, record.time);
    } else {
      const link = `${record.node}>${record.key.slice("link>".length)}`;
      if (record.value === "cut") this.#cut.add(link);
      else this.#cut.delete(link);
    }
  }
}

/** A view for rules: the process, the links and the disturbances of each node at the current record. */
export const NODES = defineView(({ run }) => new NodeWorld(run));
